// Commands for any API path: read, write, patch, delete, list, unwrap and path-help.

import { parseBoolean } from "#lib/base/boolean-text.ts";
import { type FlagSet, integerFlag, maybeFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { kindOf404 } from "#lib/base/not-found.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { setting } from "#lib/client/environment.ts";
import { isJsonObject, type Json } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";
import { readDataArguments, readTextArguments } from "../input/data-arguments.ts";
import { cleanPath } from "../input/paths.ts";
import {
  nothingListed,
  printDone,
  printEnvelope,
  printField,
  printListing,
  printResult,
  printValue,
  printWarnings,
} from "../output/print.ts";
import { escapeControls } from "../output/text.ts";

/** The arguments that four of the commands take. */
const pathWithData = {
  usage: "[options] PATH [DATA K=V...]",
  takesData: true,
  predict: ["path", "nothing"],
} as const;

const snapshotFlag = {
  "snapshot-id": textFlag("ID of a loaded snapshot to read instead of live data."),
};

function snapshotQuery({ flags }: Call<typeof snapshotFlag>): [string, string][] {
  const id = flags["snapshot-id"];
  return id === undefined ? [] : [["read_snapshot_id", id]];
}

export const read = defineCommand({
  summary: "Read data and retrieve secrets",
  description:
    "Reads data at the given path: secrets, generated credentials, configuration and more. K=V arguments are sent as query parameters.",
  examples: [
    ["Read a secret from a version 1 key-value engine:", "read secret/my-secret"],
    ["Show information about the current token, as JSON:", "read -format=json auth/token/lookup-self"],
  ],
  flags: snapshotFlag,
  extraFormats: ["raw"],
  ...pathWithData,
  async run(call) {
    const path = cleanPath(call.argument(0));
    const query = await readTextArguments(call.terminal, call.args.slice(1));
    query.push(...snapshotQuery(call));
    if (call.format === "raw" && call.field === undefined) return await readRaw(call, path, query);
    const envelope = await call.read(`Error reading ${path}`, path, query);
    if (envelope === undefined) throw new CliError(`No value found at ${path}`, 2);
    return await printEnvelope(call, envelope);
  },
});

/** Prints the response body unchanged. */
async function readRaw(call: Call<FlagSet>, path: string, query: [string, string][]): Promise<undefined> {
  const { status, bytes } = await call.request(`Error reading ${path}`, (client) =>
    client.call({ method: "GET", path, query, expected: (status) => status === 404 }),
  );
  if (status === 404 && kindOf404(bytes) === "misrouted")
    throw new CliError(`Error reading ${path}: the 404 response is not from the server`, 2);
  if (status === 404) throw new CliError(`No value found at ${path}`, 2);
  const text = new TextDecoder().decode(bytes);
  call.terminal.out(text.endsWith("\n") ? text : `${text}\n`);
}

const forceFlag = {
  force: switchFlag("Allow a request without data.", { aliases: ["f"] }),
};

/** Reads the arguments `PATH [DATA K=V...]`. @throws CliError without data, unless -force is given */
async function pathAndData(call: Call<typeof forceFlag>) {
  const path = cleanPath(call.argument(0));
  const words = call.args.slice(1);
  if (words.length === 0 && !call.flags.force) throw new CliError("Must supply data or use -force");
  return { path, data: await readDataArguments(call.terminal, words) };
}

export const write = defineCommand({
  summary: "Write data, configuration and secrets",
  description: [
    "Writes data to the given path: credentials, secrets or configuration. The effect depends on the engine that is mounted there.",
    'Data is given as "key=value" pairs. A value that starts with "@" is read from a file, the value "-" from standard input. "@file" or "-" alone reads a JSON object.',
  ],
  examples: [
    ["Write a secret to a version 1 key-value engine:", "write secret/my-secret foo=bar"],
    ["Create a key that needs no data:", "write -f transit/keys/my-key"],
    ["Read a policy from a file:", "write aws/roles/ops policy=@policy.json"],
    ["Read a secret value from standard input:", "{program} write auth/userpass/users/sally password=-"],
  ],
  flags: forceFlag,
  ...pathWithData,
  async run(call) {
    const { path, data } = await pathAndData(call);
    const envelope = await call.write(`Error writing data to ${path}`, path, data);
    if (envelope !== undefined) return await printEnvelope(call, envelope);
    if (call.field !== undefined) return await printField(call, undefined, call.field);
    printDone(call, `Success! Data written to: ${path}`);
  },
});

export const patch = defineCommand({
  summary: "Change some fields of data, configuration and secrets",
  description: "Like write, but changes only the given fields. In JSON, null removes a field.",
  examples: [
    ["Change one setting of a role:", "patch pki/roles/example allow_localhost=false"],
    ["Give the changes as JSON:", "patch pki/roles/example @role.json"],
  ],
  flags: forceFlag,
  ...pathWithData,
  async run(call) {
    const { path, data } = await pathAndData(call);
    const envelope = await call.patch(`Error writing data to ${path}`, path, data);
    return await printResult(call, envelope, `Success! Data written to: ${path}`);
  },
});

export const deleteData = defineCommand({
  summary: "Delete secrets and configuration",
  description:
    "Deletes the data at the given path. The effect depends on the engine: a version 1 secret is removed, a role can no longer be used. K=V arguments are sent as query parameters.",
  examples: [
    ["Delete a secret from a version 1 key-value engine:", "delete secret/my-secret"],
    ["Delete a role:", "delete aws/roles/ops"],
  ],
  ...pathWithData,
  async run(call) {
    const path = cleanPath(call.argument(0));
    const query = await readTextArguments(call.terminal, call.args.slice(1));
    const envelope = await call.delete(`Error deleting ${path}`, path, query);
    if (envelope?.data !== undefined || envelope?.wrapInfo !== undefined)
      return await printEnvelope(call, envelope);
    printWarnings(call, envelope?.warnings);
    printDone(call, `Success! Data deleted (if it existed) at: ${path}`);
  },
});

export const list = defineCommand({
  summary: "List data or secrets",
  usage: "[options] PATH",
  description:
    "Lists the names at the given path. Names that end with a slash are prefixes. Not all engines " +
    "support listing.",
  examples: [
    ["List the secrets under my-app:", "list secret/my-app/"],
    ["Show details of each name:", "list -detailed pki/issuers"],
    ["List the 50 names after a given one:", "list -after=serial -limit=50 pki/certs"],
  ],
  flags: {
    after: textFlag("Start after this name."),
    limit: integerFlag("Maximum number of names."),
    detailed: maybeFlag("Show details of each name. Environment: VAULT_DETAILED."),
    ...snapshotFlag,
  },
  output: "format",
  predict: ["path"],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const query = snapshotQuery(call);
    if (call.flags.after !== undefined) query.push(["after", call.flags.after]);
    if (call.flags.limit !== undefined) query.push(["limit", String(call.flags.limit)]);
    const envelope = await call.request(`Error listing ${path}`, (client) =>
      client.list(path, query).catch((error: unknown) => {
        // Scripts expect `{}` for any 404 of the server.
        const isAbsent = error instanceof ApiError && error.status === 404 && !error.isMisrouted;
        if (isAbsent && call.format !== "table") return undefined;
        throw error;
      }),
    );
    if (envelope?.data === undefined && envelope?.wrapInfo === undefined) {
      // The warning explains that the path is for the other KV version.
      if (call.format === "table") printWarnings(call, envelope?.warnings);
      throw nothingListed(call, `No value found at ${path}`);
    }
    const isWanted = parseBoolean(setting(call.terminal.environment, "DETAILED") ?? "");
    const detailed = call.flags.detailed ?? isWanted === true;
    // Machine-readable formats include the details, as in Vault's client.
    if (detailed && call.format !== "table") return await printEnvelope(call, envelope);
    return await printListing(call, envelope, { path, detailed });
  },
});

export const unwrap = defineCommand({
  summary: "Unwrap a wrapped secret",
  usage: "[options] [TOKEN]",
  description:
    "Returns the response that is wrapped in the given token. This works once. Without an argument, the current token is unwrapped.",
  examples: [
    ["Unwrap the response in a wrapping token:", "unwrap hvs.CAESI…"],
    ["Unwrap the current token:", "unwrap"],
  ],
  async run(call) {
    const token = call.args[0]?.trim();
    const envelope = await call.request("Error unwrapping", (client) => unwrapToken(client, token));
    if (envelope !== undefined) return await printEnvelope(call, envelope);
    call.say("Successfully unwrapped. There was no data in the wrapped secret.");
  },
});

/**
 * Unwraps with the client's own token when it has one, else with the wrapping token itself.
 * @param token `undefined`: the client's own token is the wrapping token
 */
export async function unwrapToken(
  client: VaultClient,
  token: string | undefined,
): Promise<Envelope | undefined> {
  const path = "sys/wrapping/unwrap";
  if (token === undefined) return await client.write(path);
  if (client.hasToken) return await client.write(path, { token });
  return await client.with({ token: Secret.ofText(token) }).write(path);
}

export const pathHelp = defineCommand({
  summary: "Retrieve help for API paths",
  usage: "[options] PATH",
  description:
    "Shows the built-in help of a path: system paths, secrets engines and auth methods. With -format=json the help is an OpenAPI document.",
  examples: [
    ["Show help on a mount:", "path-help database/"],
    ["Show help on one of its paths:", "path-help database/roles/my-role"],
  ],
  output: "format",
  predict: ["path"],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const body: Json | undefined = await call.request("Error retrieving help", (client) =>
      client.json({ method: "GET", path, query: [["help", "1"]] }),
    );
    if (!isJsonObject(body)) throw new CliError(`No help found for ${path}`, 2);
    if (call.format !== "table") return await printValue(call, body.openapi ?? body);
    call.say(escapeControls(String(body.help ?? "")));
  },
});
