// `pki`: the command group, and the commands that show which issuer signed which.
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Call } from "../../call.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { printData } from "../../output/print.ts";
import { compareIssuers, issuersOf, type Match, pkiMounts, readIssuer } from "./certificates.ts";
import { healthCheck } from "./health-check.ts";
import { issue, reissue } from "./issue.ts";

const verifySign = defineCommand({
  summary: "Check whether one certificate has issued another",
  usage: "[options] POSSIBLE-ISSUER POSSIBLE-ISSUED",
  description:
    "Both arguments are paths of issuers. Shows whether names, key IDs and signature match, and whether the chain of the second issuer contains the first.",
  examples: [
    ["Compare an intermediate with its root:", "pki verify-sign pki/issuer/default below/issuer/default"],
  ],
  predict: ["path", "path"],
  async run(call) {
    const [parent, child] = [cleanPath(call.argument(0)), cleanPath(call.argument(1))];
    return await printData(call, {
      ...compareIssuers(await readIssuer(call, parent), await readIssuer(call, child)),
    });
  },
});

const matchFlags = {
  subject_match: textFlag("Whether the names must match. The default is true."),
  key_id_match: textFlag("Whether the key IDs must match. The default is true."),
  path_match: textFlag("Whether the parent must be in the chain. The default is false."),
  direct_sign: textFlag("Whether the parent must have signed the certificate. The default is true."),
  indirect_sign: textFlag("Whether trust in the parent must be sufficient. The default is true."),
  use_names: switchFlag("Print the names of issuers instead of their IDs."),
};

const listIntermediates = defineCommand({
  summary: "List the intermediate CAs signed by an issuer",
  usage: "[options] PARENT [CHILD...]",
  description:
    "PARENT is the path of an issuer. CHILD is the path of another issuer or of a mount. Without CHILD, all pki mounts are searched.",
  examples: [["List the certificates signed by a root:", "pki list-intermediates pki/issuer/default"]],
  flags: matchFlags,
  predict: ["path"],
  async run(call) {
    const parent = await readIssuer(call, cleanPath(call.argument(0)));
    const found: [string, boolean][] = [];
    for (const path of await childrenOf(call, call.args.slice(1).map(cleanPath))) {
      const child = await readIssuer(call, path);
      const shown = call.flags.use_names && child.name !== "" ? path.replace(/[^/]+$/, child.name) : path;
      found.push([shown, isWanted(call.flags, compareIssuers(parent, child))]);
    }
    return await printData(call, Object.fromEntries(found));
  },
});

async function childrenOf(call: Call<FlagSet>, paths: readonly string[]): Promise<string[]> {
  const what = "Error listing issuers";
  const places = paths.length > 0 ? paths : await call.request(what, pkiMounts);
  const found: string[] = [];
  for (const place of places) {
    if (place.includes("/issuer/")) found.push(place);
    else found.push(...(await call.request(what, (client) => issuersOf(client, place))));
  }
  return found;
}

type MatchValues = Readonly<Partial<Record<keyof typeof matchFlags, string | boolean | undefined>>>;

function isWanted(flags: MatchValues, match: Match): boolean {
  const demands = [
    [flags.subject_match ?? "true", match.subject_match],
    [flags.key_id_match ?? "true", match.key_id_match],
    [flags.path_match ?? "false", match.path_match],
    [flags.direct_sign ?? "true", match.signature_match],
    [flags.indirect_sign ?? "true", match.trust_match],
  ] as const;
  return demands.every(([demand, isMatch]) => demand !== "true" || isMatch);
}

export const group: CommandGroup = {
  description: "Manages certificate authorities in pki mounts.",
  examples: [
    ["Create an intermediate CA:", "pki issue pki/issuer/default below common_name=Below ttl=8760h"],
    ["Check for problems:", "pki health-check pki"],
  ],
  entries: {
    "health-check": healthCheck,
    issue,
    "list-intermediates": listIntermediates,
    reissue,
    "verify-sign": verifySign,
  },
};
