// Access for the pods of a Kubernetes cluster.
import { durationFlag, type FlagSet, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { cleanPath } from "../../input/paths.ts";
import { plainText } from "../../output/text.ts";
import { findSecret } from "../kv/secret-path.ts";
import { checkConfig } from "./check-config.ts";
import { generateSecrets } from "./generate-secrets.ts";
import { replacePod } from "./replace-pod.ts";
import { type AccessChange, accessChange, type PresentAccess, type WantedAccess } from "./required-access.ts";
import { status } from "./status.ts";

/** RFC 1123, as Kubernetes requires for namespaces and service accounts. */
const ACCOUNT = /^([a-z0-9](?:[a-z0-9-]*[a-z0-9])?)\/([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?)$/;
const STANDARD_PERIOD = "24h";

const flags = {
  path: textsFlag("API path to allow. It can end with *. Can be given multiple times."),
  mount: textFlag('Path of the cluster\'s auth method. The default is "kubernetes".'),
  audience: textFlag("Audience that the pods' tokens must have."),
  name: textFlag("Name of the policy and the role, if the account's name is already taken."),
  period: durationFlag(
    `Period within which tokens of a new role must be renewed. The default is "${STANDARD_PERIOD}".`,
  ),
  "dry-run": switchFlag("Show the changes without writing them."),
};

const allow = defineCommand({
  summary: "Allow a Kubernetes service account to read secrets",
  usage: "[options] NAMESPACE/SERVICEACCOUNT",
  description:
    "Creates a policy that allows reading and listing the given paths, and a role that assigns it to the service account at login. Both are named after the account, and are shown before they are written. Existing permissions are kept, so the command can be repeated with more paths.",
  examples: [
    [
      "Allow the pods of shop/web to read the secrets under secret/web:",
      'kubernetes allow shop/web -path="secret/data/web/*"',
    ],
    [
      "The same for a cluster whose auth method is mounted at east:",
      'kubernetes allow shop/web -path="secret/data/web/*" -mount=east',
    ],
  ],
  flags,
  output: "plain",
  isNeverWrapped: true,
  async run(call) {
    const { mount = "kubernetes", "dry-run": isDryRun } = call.flags;
    const typed = wantedAccess(call);
    const wanted = { ...typed, paths: await Promise.all(typed.paths.map((path) => asApiPath(call, path))) };
    const rolePath = `auth/${cleanPath(mount).replace(/^auth\//, "")}/role/${wanted.name}`;
    const change = changeFor(wanted, await presentAccess(call, wanted.name, rolePath));
    if (!change.policy && !change.role) {
      call.say(`${call.argument(0)} can already read ${wanted.paths.join(", ")}: nothing to change.`);
      return;
    }
    if (change.policy) call.say(`Policy ${wanted.name}:\n\n${indented(change.policy)}`);
    if (change.role) call.say(`Role ${rolePath}:\n\n${indented(fieldLines(change.role))}`);
    if (isDryRun) return;
    // The role is written last, so that it never refers to a missing policy.
    const { policy, role } = change;
    if (policy) {
      await call.write("Error writing the policy", `sys/policies/acl/${wanted.name}`, { policy });
    }
    if (role) await call.write("Error writing the role", rolePath, role);
    call.say(
      `Success! ${call.argument(0)} can now read ${wanted.paths.join(", ")}: log in with role=${wanted.name}`,
    );
  },
});

function wantedAccess(call: Call<typeof flags>): WantedAccess {
  const { path, name, audience, period = STANDARD_PERIOD } = call.flags;
  const given = call.argument(0).trim();
  const [, namespace, account] = ACCOUNT.exec(given) ?? [];
  if (namespace === undefined || account === undefined) {
    throw new CliError(
      `"${given}" is not a service account: use the form NAMESPACE/SERVICEACCOUNT, for example shop/web`,
    );
  }
  const paths = path.map((text) => cleanPath(text)).filter((text) => text !== "");
  if (paths.length === 0)
    throw new CliError('specify what it may read, for example -path="secret/data/web/*"');
  const unfit = paths.find((text) => /["\\\n]/.test(text));
  if (unfit !== undefined)
    throw new CliError(`-path cannot contain quotes, backslashes or line breaks: ${unfit}`);
  return {
    name: (name ?? account).toLowerCase(),
    isNamed: name !== undefined,
    namespace,
    account,
    paths,
    audience,
    period,
  };
}

const ENDPOINT = /\/(data|metadata|subkeys|config)(\/|$)/;

/** Adds the `data/` of version 2 engines, which is often omitted because `kv get` does not need it. */
async function asApiPath(call: Call<FlagSet>, path: string): Promise<string> {
  if (ENDPOINT.test(path)) return path;
  try {
    return (await findSecret(call, path, undefined)).apiPath("data");
  } catch (error) {
    // The engine may be enabled later, or be hidden from this token.
    if (error instanceof CliError) return path;
    throw error;
  }
}

async function presentAccess(call: Call<FlagSet>, name: string, rolePath: string): Promise<PresentAccess> {
  const policy = await call.read("Error reading the policy", `sys/policies/acl/${name}`);
  const role = await call.read("Error reading the role", rolePath).catch((error: unknown) => {
    if (!(error instanceof CliError && error.message.includes("no handler for route"))) throw error;
    const mount = rolePath.slice("auth/".length, rolePath.lastIndexOf("/role/"));
    const enable = commandLine(`${call.program} auth enable`, { ...call.target, path: mount }, "kubernetes");
    throw new CliError(`there is no auth method at auth/${mount}: enable it with "${enable}"`, 2, error);
  });
  const text = policy?.data?.policy;
  return { policy: text === undefined ? undefined : plainText(text), role: role?.data ?? undefined };
}

function changeFor(wanted: WantedAccess, present: PresentAccess): AccessChange {
  try {
    return accessChange(wanted, present);
  } catch (error) {
    throw new CliError((error as Error).message);
  }
}

function fieldLines(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name} = ${[value].flat().join(", ")}\n`)
    .join("");
}

function indented(text: string): string {
  return text.replace(/^(?=.)/gm, "    ");
}

export const group: CommandGroup = {
  description: "Manages Kubernetes pods' access to secrets.",
  examples: [
    [
      "Allow a Kubernetes service account to read secrets:",
      'kubernetes allow shop/web -path="secret/data/web/*"',
    ],
    ["Show which pods get which secrets:", "kubernetes status shop"],
  ],
  entries: {
    allow,
    "check-config": checkConfig,
    "generate-secrets": generateSecrets,
    "replace-pod": replacePod,
    status,
  },
};
