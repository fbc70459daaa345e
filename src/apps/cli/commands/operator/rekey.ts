// `operator rekey`, also rotate-keys: new unseal or recovery keys with a quorum of the old ones.
import { type FlagSet, integerFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type Command, defineCommand } from "../../command.ts";
import { printData, printRows } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import { QuorumRoute, type QuorumRoutes, readKey } from "./quorum.ts";

/** @param target `barrier`: unseal keys; `recovery`: recovery keys of an auto-unseal seal */
function rekeyRoutes(target: "barrier" | "recovery"): QuorumRoutes {
  const bare = target === "barrier" ? "sys/rekey" : "sys/rekey-recovery-key";
  const enveloped = target === "barrier" ? "sys/rotate/root" : "sys/rotate/recovery";
  return {
    bare: {
      status: `${bare}/init`,
      update: `${bare}/update`,
      verify: `${bare}/verify`,
      backup: target === "barrier" ? "sys/rekey/backup" : "sys/rekey/recovery-key-backup",
    },
    enveloped: {
      status: `${enveloped}/init`,
      update: `${enveloped}/update`,
      verify: `${enveloped}/verify`,
      backup: `${enveloped}/backup`,
    },
    needsEnvelope: ({ required }) => target === "recovery" && required === 0,
  };
}

const flags = {
  backup: switchFlag("Store a backup of the PGP-encrypted new keys on the server. Requires -pgp-keys."),
  "backup-delete": switchFlag("Delete the backup of the keys from the server."),
  "backup-retrieve": switchFlag("Print the backup of the PGP-encrypted keys."),
  cancel: switchFlag("Cancel the operation and discard the keys that were entered."),
  init: switchFlag("Start the operation."),
  "key-shares": integerFlag("Number of keys to generate. The default is 5.", { aliases: ["n"] }),
  "key-threshold": integerFlag("Number of keys required. The default is 3.", { aliases: ["t"] }),
  nonce: textFlag("Nonce of the operation, as printed by -init."),
  "pgp-keys": textFlag(
    "Files with public PGP keys, separated by commas. Each new key is encrypted with one of them.",
  ),
  status: switchFlag("Show the progress of the operation."),
  target: textFlag(
    "barrier: unseal keys; recovery: recovery keys of an auto-unseal seal. The default is barrier.",
    { choices: ["barrier", "recovery"] },
  ),
  verify: switchFlag(
    "With -init: the new keys become valid only after they are verified. Otherwise: apply -status, -cancel or KEY to the verification.",
  ),
};

type RekeyCall = Call<typeof flags>;

export const rekey = rekeyCommand("rekey", "Generate new unseal or recovery keys");
export const rotateKeys = rekeyCommand("rotate-keys", "Generate new unseal or recovery keys (same as rekey)");

function rekeyCommand(word: string, summary: string): Command {
  return defineCommand({
    summary,
    usage: "[options] [KEY]",
    description:
      "Generates new unseal keys, or with -target=recovery new recovery keys, with a quorum of the old ones. Start with -init, then each key holder enters a key. The last one receives the new keys. If there are no recovery keys yet, -init prints the first ones. The server stays available.",
    examples: [
      [
        "Start, for 5 new keys, 3 of which are required:",
        `operator ${word} -init -key-shares=5 -key-threshold=3`,
      ],
      ["Enter a key:", `operator ${word}`],
      ["Encrypt the new keys with PGP keys:", `operator ${word} -init -n 2 -t 2 -pgp-keys=ann.asc,ben.asc`],
      ["Cancel the operation:", `operator ${word} -cancel`],
    ],
    flags,
    async run(call) {
      const target = targetOf(call);
      const route = await QuorumRoute.choose(call, rekeyRoutes(target), "Error reading rekey status");
      return await runStep(call, route, target === "recovery" ? "Recovery Key" : "Unseal Key");
    },
  });
}

async function runStep(call: RekeyCall, route: QuorumRoute, keyName: string): Promise<undefined> {
  const { flags } = call;
  if (flags["backup-delete"]) return await deleteBackup(call, route);
  if (flags["backup-retrieve"]) return await retrieveBackup(call, route);
  if (flags.cancel) return await cancel(call, route);
  if (flags.init) return await start(call, route);
  if (flags.status) return await showStatus(call, route);
  return flags.verify ? await verifyKey(call, route, keyName) : await submitKey(call, route, keyName);
}

async function start(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  const { readPgpKeys } = await import("./pgp-keys.ts");
  const files = call.flags["pgp-keys"];
  const body = {
    secret_shares: call.flags["key-shares"] ?? 5,
    secret_threshold: call.flags["key-threshold"] ?? 3,
    pgp_keys: files === undefined ? null : await readPgpKeys(files, "pgp-keys"),
    backup: call.flags.backup,
    require_verification: call.flags.verify,
  };
  const started = await route.ask({ method: "PUT", step: "status", body }, "Error initializing rekey");
  if (started.complete === true) return await showNewKeys(call, route, started, started);
  if (files === undefined) {
    call.warn(`WARNING! The new keys are printed only once and cannot be recovered if they are lost.
Consider canceling with -cancel and starting again with -pgp-keys and -backup.
`);
  }
  return await printRekeyStatus(call, started);
}

async function showStatus(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  if (call.flags.verify) return await showVerification(call, route);
  return await printRekeyStatus(
    call,
    await route.ask({ method: "GET", step: "status" }, "Error reading rekey status"),
  );
}

async function cancel(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  const what = "Error canceling rekey";
  if (call.flags.verify) await route.ask({ method: "DELETE", step: "verify" }, what);
  else {
    // Vault 2 cancels only the operation that is named.
    const nonce =
      (call.flags.nonce || (await route.ask({ method: "GET", step: "status" }, what)).nonce) ?? "";
    await route.ask({ method: "DELETE", step: "status", body: { nonce } }, what);
  }
  call.say("Success! Canceled rekeying (if it was started)");
}

async function submitKey(call: RekeyCall, route: QuorumRoute, name: string): Promise<undefined> {
  const current = await route.ask({ method: "GET", step: "status" }, "Error getting rekey status");
  if (current.started !== true) throw new CliError("No rekey is in progress. Start one with -init.");
  const question = { name, currentNonce: String(current.nonce ?? ""), givenNonce: call.flags.nonce };
  const body = await readKey(call, question);
  const response = await route.ask({ method: "PUT", step: "update", body }, "Error posting unseal key");
  if (response.complete !== true) {
    return await printRekeyStatus(
      call,
      await route.ask({ method: "GET", step: "status" }, "Error getting rekey status"),
    );
  }
  await showNewKeys(call, route, response, current);
}

async function showNewKeys(
  call: RekeyCall,
  route: QuorumRoute,
  response: JsonObject,
  { n, t }: JsonObject,
): Promise<undefined> {
  await printNewKeys(call, { response, shares: n ?? "", threshold: t ?? "" });
  if (call.isHumanReadable && response.verification_required === true) await showVerification(call, route);
}

async function showVerification(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  return await printVerification(
    call,
    await route.ask({ method: "GET", step: "verify" }, "Error reading rekey status"),
  );
}

async function verifyKey(call: RekeyCall, route: QuorumRoute, name: string): Promise<undefined> {
  const current = await route.ask({ method: "GET", step: "verify" }, "Error getting rekey status");
  if (current.started !== true) throw new CliError("No rekey is waiting for verification.");
  const question = { name, currentNonce: String(current.nonce ?? ""), givenNonce: call.flags.nonce };
  const body = await readKey(call, question);
  const response = await route.ask({ method: "PUT", step: "verify", body }, "Error posting unseal key");
  if (response.complete !== true) {
    return await showVerification(call, route);
  }
  call.say("Success! Rekey verification is complete. The new keys are valid now.");
}

async function retrieveBackup(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  return await printBackup(
    call,
    await route.ask({ method: "GET", step: "backup" }, "Error retrieving rekey backed up keys"),
  );
}

async function deleteBackup(call: RekeyCall, route: QuorumRoute): Promise<undefined> {
  await route.ask({ method: "DELETE", step: "backup" }, "Error deleting rekey backed up keys");
  call.say("Success! Deleted backed up keys (if they existed)");
}

function targetOf(call: RekeyCall): "barrier" | "recovery" {
  const target = (call.flags.target ?? "barrier").trim().toLowerCase();
  if (target === "barrier" || target === "recovery") return target;
  if (target === "hsm") return "recovery";
  throw new CliError(`Unknown target: ${target}`);
}

type AnyCall = Call<FlagSet>;

const text = (value: Json | undefined) => plainText(value ?? "");

/** Vault's client prints this field even if the server does not return it. */
function verificationNonce({ verification_nonce: nonce = "" }: JsonObject): JsonObject {
  return { verification_nonce: nonce };
}

async function printRekeyStatus(call: AnyCall, status: JsonObject): Promise<undefined> {
  if (!call.isHumanReadable)
    return await printData(call, { ...status, ...verificationNonce(status) }, "fixed");
  const rows: [string, string][] = [
    ["Nonce", text(status.nonce)],
    ["Started", text(status.started)],
  ];
  if (status.started === true) {
    rows.push(["Rekey Progress", `${text(status.progress)}/${text(status.required)}`]);
    rows.push(["New Shares", text(status.n)], ["New Threshold", text(status.t)]);
    rows.push(["Verification Required", text(status.verification_required)]);
    const nonce = text(status.verification_nonce);
    if (nonce !== "") rows.push(["Verification Nonce", nonce]);
    if (Array.isArray(status.pgp_fingerprints)) {
      rows.push(["PGP Fingerprints", text(status.pgp_fingerprints)], ["Backup", text(status.backup)]);
    }
  }
  printRows(call, rows);
}

async function printVerification(call: AnyCall, status: JsonObject): Promise<undefined> {
  if (!call.isHumanReadable) return await printData(call, status, "fixed");
  printRows(call, [
    ["Started", text(status.started)],
    ["New Shares", text(status.n)],
    ["New Threshold", text(status.t)],
    ["Verification Nonce", text(status.nonce)],
    ["Verification Progress", `${text(status.progress)}/${text(status.t)}`],
  ]);
}

interface NewKeys {
  readonly response: JsonObject;
  readonly shares: Json;
  readonly threshold: Json;
}

async function printNewKeys(call: AnyCall, { response, shares, threshold }: NewKeys): Promise<undefined> {
  if (!call.isHumanReadable) return await printData(call, response, "fixed");
  const keys = Array.isArray(response.keys_base64) ? response.keys_base64 : [];
  const fingerprints = Array.isArray(response.pgp_fingerprints) ? response.pgp_fingerprints : [];
  call.say("");
  for (const [index, key] of keys.entries()) {
    const fingerprint = fingerprints[index];
    const mark = fingerprint === undefined ? "" : ` fingerprint: ${text(fingerprint)}; value`;
    call.say(`Key ${index + 1}${mark}: ${text(key)}`);
  }
  call.say(`\nOperation nonce: ${text(response.nonce)}\n`);
  const counts = `${text(shares)} key shares and a key threshold of ${text(threshold)}`;
  call.say(
    response.verification_required === true
      ? `New keys were generated: ${counts}. They are NOT valid yet:
keep the old keys, and enter the new ones with -verify to activate them.
They are discarded if you use -cancel or seal the server before that.
`
      : `New keys were generated: ${counts}. The old keys are no longer valid.
Distribute the keys above to the key holders: they are not stored anywhere.`,
  );
}

async function printBackup(call: AnyCall, backup: JsonObject): Promise<undefined> {
  // Old servers respond without an envelope but have the same members under `data`.
  const stored = isJsonObject(backup.data) ? backup.data : backup;
  return await printData(call, {
    nonce: stored.nonce ?? "",
    keys: stored.keys ?? {},
    keys_base64: stored.keys_base64 ?? {},
  });
}
