// `operator init`: generates the keys of a new cluster and prints them once.
import { setTimeout as delay } from "node:timers/promises";
import { type FlagSet, type FlagValues, integerFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject, textOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printData, printValue } from "../../output/print.ts";
import { checked } from "../status.ts";

const flags = {
  "consul-auto": switchFlag(
    "Discover the server through Consul at CONSUL_HTTP_ADDR. If exactly one is found, initialize it; otherwise list them.",
  ),
  "consul-service": textFlag("Name under which the servers are registered in Consul. The default is vault."),
  "key-shares": integerFlag("Number of unseal keys to generate. The default is 5.", { aliases: ["n"] }),
  "key-threshold": integerFlag("Number of unseal keys required to unseal. The default is 3.", {
    aliases: ["t"],
  }),
  "pgp-keys": textFlag(
    "Files with public PGP keys, separated by commas. Each unseal key is encrypted with one of them.",
  ),
  "recovery-pgp-keys": textFlag("Like -pgp-keys, for the recovery keys. Only with auto-unseal."),
  "recovery-unseals": switchFlag(
    'Allow the recovery keys to unseal the cluster with "operator unseal -recovery" if the seal is lost.',
  ),
  "recovery-shares": integerFlag(
    "Number of recovery keys to generate. Only with auto-unseal. The default is 5.",
  ),
  "recovery-threshold": integerFlag("Number of recovery keys required. The default is 3."),
  "root-token-pgp-key": textFlag("File with the public PGP key used to encrypt the root token."),
  "stored-shares": integerFlag("Accepted and ignored: the seal decides which keys are stored."),
  status: switchFlag(
    "Only check whether the cluster is initialized. The exit code is 0 for yes, 2 for no, 1 for errors.",
  ),
};

export const init = defineCommand({
  summary: "Initialize a new cluster",
  description: [
    "Initializes a new cluster. Generates a root key and splits it into unseal keys; a threshold of them is required to unseal a server. With auto-unseal, recovery keys are generated instead.",
    "The keys and the root token are printed once and not stored anywhere.",
  ],
  examples: [
    ["Initialize with 5 keys, 3 of which are required to unseal:", "operator init"],
    [
      "Initialize with a single key, for testing:",
      "operator init -key-shares=1 -key-threshold=1 -format=json",
    ],
    ["Encrypt the keys with PGP keys:", "operator init -n 2 -t 2 -pgp-keys=ann.asc,ben.asc"],
    ["Check whether the cluster is initialized:", "operator init -status"],
  ],
  flags,
  async run(call) {
    if (call.flags.status) return await printInitStatus(call);
    const found = await serverToInitialize(call, call.flags);
    if (found === "none") return 0;
    const usesRecoveryKeys = await usesAutoUnseal(call, found);
    const request = await initRequest(call.flags, usesRecoveryKeys);
    const client = (await call.clientWithoutToken()).with(found);
    const initializing = client.json({ method: "PUT", path: "sys/init", json: request });
    const made = await call.attempt("Error initializing", initializing);
    if (!isJsonObject(made)) throw new CliError("Error initializing: the server's response is empty", 2);
    const response = initMembers(made, request);
    const initializesItself = response.root_token === "";
    if (initializesItself) await untilSelfInitialized(call, client);
    if (!call.isHumanReadable) return await printData(call, response, "fixed");
    if (initializesItself)
      call.say("Success! The cluster has run its initialize blocks, and has no root token.");
    else printInitResponse(call, response, request.recovery_unseals === true);
    return 0;
  },
});

const SELF_INIT_MS = 60_000;
const POLL_MS = 500;

async function untilSelfInitialized(call: Call<FlagSet>, client: VaultClient): Promise<void> {
  for (let waitedMs = 0; waitedMs < SELF_INIT_MS; waitedMs += POLL_MS) {
    const state = await call.attempt("Error initializing", client.json({ method: "GET", path: "sys/init" }));
    if (isJsonObject(state) && state.initialized === true) return;
    await delay(POLL_MS);
  }
  throw new CliError(
    "Error initializing: the initialize blocks have not finished after a minute; see the server's log",
    2,
  );
}

async function printInitStatus(call: Call<FlagSet>): Promise<number> {
  const response = await checked(call, "initialization status", (client) =>
    client.json({ method: "GET", path: "sys/init" }),
  );
  const initialized = isJsonObject(response) && response.initialized === true;
  if (call.format !== "table") await printValue(call, { initialized });
  else call.say(initialized ? "Vault is initialized" : "Vault is not initialized");
  return initialized ? 0 : 2;
}

/** @returns the address, if it differs from the configured one */
async function serverToInitialize(
  call: Call<FlagSet>,
  values: FlagValues<typeof flags>,
): Promise<{ readonly address?: string } | "none"> {
  if (!values["consul-auto"]) return {};
  const { discoverServer } = await import("./consul-discovery.ts");
  const address = await discoverServer(call, values["consul-service"] || "vault");
  return address === undefined ? "none" : { address };
}

async function usesAutoUnseal(call: Call<FlagSet>, found: { readonly address?: string }): Promise<boolean> {
  const client = (await call.preflightClient("without token")).with(found);
  const asking = client.json({ method: "GET", path: "sys/seal-status" }).catch((error: unknown) => {
    // -output-curl-string also works without a server.
    if (error instanceof TransportError && call.shared["output-curl-string"]) return undefined;
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  });
  const status = await call.attempt("Error initializing", asking);
  return isJsonObject(status) && status.recovery_seal === true;
}

async function initRequest(values: FlagValues<typeof flags>, usesRecoveryKeys: boolean): Promise<JsonObject> {
  const { readPgpKey, readPgpKeys } = await import("./pgp-keys.ts");
  const pgpKeys = values["pgp-keys"];
  const recoveryPgpKeys = values["recovery-pgp-keys"];
  const rootKey = values["root-token-pgp-key"];
  const shares = (count: number | undefined, usual: number, isMeant: boolean) =>
    count || (isMeant ? usual : 0);
  return {
    secret_shares: shares(values["key-shares"], 5, !usesRecoveryKeys),
    secret_threshold: shares(values["key-threshold"], 3, !usesRecoveryKeys),
    pgp_keys: pgpKeys === undefined ? null : await readPgpKeys(pgpKeys, "pgp-keys"),
    recovery_shares: shares(values["recovery-shares"], 5, usesRecoveryKeys),
    recovery_threshold: shares(values["recovery-threshold"], 3, usesRecoveryKeys),
    recovery_pgp_keys:
      recoveryPgpKeys === undefined ? null : await readPgpKeys(recoveryPgpKeys, "recovery-pgp-keys"),
    ...(values["recovery-unseals"] && { recovery_unseals: true }),
    root_token_pgp_key: rootKey === undefined ? "" : await readPgpKey(rootKey, "root-token-pgp-key"),
  };
}

/** Machine-readable output, with the field names of Vault's client. */
function initMembers(made: JsonObject, request: JsonObject) {
  return {
    unseal_keys_b64: textsOf(made.keys_base64),
    unseal_keys_hex: textsOf(made.keys),
    unseal_shares: Number(request.secret_shares),
    unseal_threshold: Number(request.secret_threshold),
    recovery_keys_b64: textsOf(made.recovery_keys_base64),
    recovery_keys_hex: textsOf(made.recovery_keys),
    recovery_keys_shares: Number(request.recovery_shares),
    recovery_keys_threshold: Number(request.recovery_threshold),
    root_token: textOf(made.root_token),
  };
}

type InitResponse = ReturnType<typeof initMembers>;

/** Scripts search this output for "Unseal Key N:", "Recovery Key N:" and "Initial Root Token:". */
function printInitResponse(call: Call<FlagSet>, response: InitResponse, recoveryUnseals: boolean): void {
  const { unseal_keys_b64: unsealKeys, recovery_keys_b64: recoveryKeys } = response;
  for (const [index, key] of unsealKeys.entries()) call.say(`Unseal Key ${index + 1}: ${key}`);
  for (const [index, key] of recoveryKeys.entries()) call.say(`Recovery Key ${index + 1}: ${key}`);
  call.say(`\nInitial Root Token: ${response.root_token}\n`);
  if (unsealKeys.length > 0) explainUnsealKeys(call, response);
  else call.say("Success! Vault is initialized");
  if (recoveryKeys.length > 0) explainRecoveryKeys(call, response, recoveryUnseals);
}

function explainUnsealKeys(call: Call<FlagSet>, response: InitResponse): void {
  const { unseal_shares: shares, unseal_threshold: threshold } = response;
  call.say(`Vault initialized with ${shares} key shares and a key threshold of ${threshold}. Distribute
the keys above to different key holders: they are not stored anywhere. After
every restart or seal, ${threshold} of them must be entered with
"${call.program} operator unseal" before the server accepts requests.

Without ${threshold} of these keys the data cannot be recovered. You can generate new
keys with a quorum of the old ones: see "${call.program} operator rekey".`);
}

function explainRecoveryKeys(call: Call<FlagSet>, response: InitResponse, recoveryUnseals: boolean): void {
  const { recovery_keys_shares: shares, recovery_keys_threshold: threshold } = response;
  const unsealing = recoveryUnseals
    ? `if the seal is lost, they unseal with "${call.program} operator unseal -recovery".`
    : "they cannot unseal.";
  call.say(`
Recovery key initialized with ${shares} key shares and a key threshold of ${threshold}. Distribute
the keys above to different key holders. They are required to generate root
tokens and new recovery keys; ${unsealing}`);
}
