import { setTimeout as delay } from "node:timers/promises";
import { MAX_TIMER_MS, parseDurationSeconds } from "#lib/base/duration.ts";
import {
  durationFlag,
  integerFlag,
  maybeFlag,
  pairsFlag,
  switchFlag,
  textFlag,
  textsFlag,
} from "#lib/base/flags/flag.ts";
import { setting } from "#lib/client/environment.ts";
import { definedMembers, type JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath } from "../input/paths.ts";
import { printEnvelope, printSuccess, printValue } from "../output/print.ts";
import { plainText } from "../output/text.ts";

const create = defineCommand({
  summary: "Create a token",
  description:
    "Creates a child of the current token. Without -policy it has the policies of its parent. It expires after -ttl unless it is renewed, and is revoked together with its parent.",
  examples: [
    ["Create a token for an application:", "token create -policy=app -ttl=1h"],
    [
      "Create a periodic token that must be renewed every day:",
      "token create -policy=app -period=24h -orphan",
    ],
    ["Create a token for a single request:", "token create -use-limit=1 -ttl=5m -field=token"],
  ],
  flags: {
    "display-name": textFlag("Display name of the token. Not secret."),
    "entity-alias": textFlag("Entity alias of the token. Requires -role."),
    "explicit-max-ttl": durationFlag("Maximum lifetime of the token. Renewals cannot extend it."),
    id: textFlag("ID of the token, instead of a generated one. Requires sudo."),
    metadata: pairsFlag(
      "Metadata of the token, which appears in the audit log. Can be given multiple times.",
    ),
    "no-default-policy": switchFlag('Do not attach the policy "default".'),
    orphan: switchFlag(
      "Create the token without a parent, so that it is not revoked with the current token. Requires sudo.",
    ),
    period: durationFlag(
      "Period within which the token must be renewed. It has no maximum TTL. Requires sudo.",
    ),
    policy: textsFlag("Policy to attach to the token. Can be given multiple times."),
    renewable: maybeFlag("Whether the token is renewable. The default is true."),
    role: textFlag("Token role that sets defaults and can override the given options."),
    ttl: durationFlag("Initial TTL of the token."),
    type: textFlag("Type of the token: service or batch. The default is service.", {
      choices: ["service", "batch"],
    }),
    "use-limit": integerFlag("Number of uses after which the token is revoked. The default is unlimited."),
  },
  async run(call) {
    const { flags } = call;
    const { metadata, policy } = flags;
    const body = definedMembers({
      id: flags.id,
      policies: policy.length === 0 ? undefined : policy,
      meta: Object.keys(metadata).length === 0 ? undefined : metadata,
      ttl: flags.ttl,
      explicit_max_ttl: flags["explicit-max-ttl"],
      period: flags.period,
      no_parent: flags.orphan ? true : undefined,
      no_default_policy: flags["no-default-policy"] ? true : undefined,
      display_name: flags["display-name"],
      num_uses: flags["use-limit"],
      renewable: flags.renewable ?? true,
      type: flags.type ?? "service",
      entity_alias: flags["entity-alias"],
    });
    const path = flags.role === undefined ? "auth/token/create" : `auth/token/create/${flags.role}`;
    const envelope = await call.requestResponse("Error creating token", (client) => client.post(path, body));
    return await printEnvelope(call, envelope);
  },
});

/**
 * Builds a request for the current token, another token, or an accessor.
 * @param path such as `auth/token/lookup`
 */
function tokenRequest(
  path: string,
  token: string | undefined,
  isAccessor: boolean,
): readonly [path: string, body: JsonObject] {
  if (token === undefined) return [`${path}-self`, {}];
  return isAccessor ? [`${path}-accessor`, { accessor: token }] : [path, { token }];
}

/** The given token or accessor; `undefined` for the current token. */
function tokenArgument([token]: readonly string[], isAccessor: boolean): string | undefined {
  if (isAccessor && token === undefined)
    throw new CliError("Not enough arguments with -accessor (expected 1, got 0)");
  return token?.trim();
}

const lookup = defineCommand({
  summary: "Show a token",
  usage: "[options] [TOKEN | ACCESSOR]",
  description: "Shows information about a token. The default is the current token.",
  examples: [
    ["Show the current token:", "token lookup"],
    ["Show another token:", "token lookup hvs.CAESI…"],
    ["Look up a token by its accessor:", "token lookup -accessor 9793c9b3"],
  ],
  flags: { accessor: switchFlag("The argument is an accessor.") },
  async run(call) {
    const token = tokenArgument(call.args, call.flags.accessor);
    const [path, body] = tokenRequest("auth/token/lookup", token, call.flags.accessor);
    const envelope = await call.requestResponse("Error looking up token", (client) =>
      token === undefined ? client.read(path) : client.post(path, body),
    );
    return await printEnvelope(call, envelope);
  },
});

const renew = defineCommand({
  summary: "Renew a token",
  usage: "[options] [TOKEN | ACCESSOR]",
  description:
    "Extends the TTL of a token. The default is the current token. Fails if the token is not renewable, was revoked or has reached its maximum TTL.",
  examples: [
    ["Renew the current token:", "token renew"],
    ["Renew another token by 30 minutes:", "token renew -increment=30m hvs.CAESI…"],
  ],
  flags: {
    accessor: switchFlag("The argument is an accessor."),
    "fail-if-not-fulfilled": switchFlag("Fail if the server grants less than -increment."),
    increment: durationFlag("Requested extension. The server can grant less.", { aliases: ["i"] }),
  },
  async run(call) {
    const token = tokenArgument(call.args, call.flags.accessor);
    const increment = Number(parseDurationSeconds(call.flags.increment ?? ""));
    const [path, body] = tokenRequest("auth/token/renew", token, call.flags.accessor);
    const envelope = await call.requestResponse("Error renewing token", (client) =>
      client.write(path, { ...body, increment }),
    );
    const granted = envelope.auth?.leaseDurationSeconds ?? increment;
    if (call.flags["fail-if-not-fulfilled"] && granted < increment)
      throw new CliError(`The token was renewed, but only for ${granted} of ${increment} seconds`);
    return await printEnvelope(call, envelope);
  },
});

interface Revocation {
  readonly token: string | undefined;
  readonly self: boolean;
  readonly accessor: boolean;
  readonly mode: string | undefined;
}

const revoke = defineCommand({
  summary: "Revoke a token and its children",
  usage: "[options] [TOKEN | ACCESSOR | PATH]",
  description: "Revokes a token with all its child tokens and leases, unless -mode specifies otherwise.",
  examples: [
    ["Revoke a token and its children:", "token revoke hvs.CAESI…"],
    ["Revoke the current token:", "token revoke -self"],
    ["Keep its children:", "token revoke -mode=orphan hvs.CAESI…"],
    ["Revoke by accessor:", "token revoke -accessor 9793c9b3"],
    ["Revoke all tokens of an auth method:", "token revoke -mode=path auth/userpass"],
  ],
  flags: {
    accessor: switchFlag("The argument is an accessor."),
    mode: textFlag("orphan: keep the children; path: revoke all tokens issued by logins at this path.", {
      choices: ["orphan", "path"],
    }),
    self: switchFlag("Revoke the current token."),
    after: durationFlag("Delay before revoking, such as 5s."),
  },
  output: "plain",
  async run(call) {
    const afterMs = Number(parseDurationSeconds(call.flags.after ?? "")) * 1000;
    if (afterMs > MAX_TIMER_MS) throw new CliError("-after can be at most 24 days");
    await delay(afterMs);
    const { accessor, mode, self } = call.flags;
    const { path, body } = revocation({ token: call.args[0]?.trim(), accessor, mode, self });
    const response = await call.write("Error revoking token", path, body);
    printSuccess(call, response, "Success! Revoked token (if it existed)");
  },
});

/** @throws CliError for flags that contradict each other */
function revocation({ token, self, accessor, mode }: Revocation): { path: string; body?: JsonObject } {
  if (self && token !== undefined) throw new CliError("Too many arguments with -self (expected 0, got 1)");
  if (self && accessor) throw new CliError("Cannot use -self with -accessor!");
  if (self && mode !== undefined) throw new CliError("Cannot use -self with -mode!");
  if (self) return { path: "auth/token/revoke-self" };
  if (token === undefined) throw new CliError("Not enough arguments (expected 1 or -self, got 0)");
  if (accessor && mode !== undefined) throw new CliError(`Cannot use -accessor with -mode=${mode}!`);
  if (accessor) return { path: "auth/token/revoke-accessor", body: { accessor: token } };
  if (mode === "orphan") return { path: "auth/token/revoke-orphan", body: { token } };
  if (mode === "path") return { path: `sys/leases/revoke-prefix/${cleanPath(token)}` };
  if (mode !== undefined) throw new CliError(`Invalid mode: ${mode}`);
  return { path: "auth/token/revoke", body: { token } };
}

const capabilities = defineCommand({
  summary: "Show the capabilities of a token at a path",
  usage: "[options] [TOKEN | ACCESSOR] PATH",
  description: "Shows the capabilities of a token at a path. The default is the current token.",
  examples: [
    ["Show those of the current token:", "token capabilities secret/data/app"],
    ["Show those of another token:", "token capabilities hvs.CAESI… cubbyhole/foo"],
  ],
  flags: { accessor: switchFlag("The first argument is an accessor.") },
  output: "format",
  predict: ["path", "path"],
  async run(call) {
    const [first = "", second] = call.args;
    if (call.flags.accessor && second === undefined) {
      throw new CliError("Not enough arguments with -accessor (expected 2, got 1)");
    }
    const path = second ?? first;
    const token = second === undefined ? undefined : first;
    const [target, body] = tokenRequest("sys/capabilities", token, call.flags.accessor);
    const response = await call.post("Error listing capabilities", target, { ...body, paths: [path] });
    const list = response?.data?.[path] ?? response?.data?.capabilities;
    if (!Array.isArray(list)) throw new CliError("No capabilities found", 2);
    const capabilities = list.map((capability) => plainText(capability)).sort();
    if (call.format !== "table") return await printValue(call, capabilities);
    call.say(capabilities.join(", "));
  },
});

export const group: CommandGroup = {
  description: "Manages tokens, which authenticate requests.",
  examples: [
    ["Create a token:", "token create -policy=app -ttl=1h"],
    ["Show the current token:", "token lookup"],
    ["Revoke a token with its children:", "token revoke hvs.CAESI…"],
  ],
  entries: {
    capabilities,
    create,
    lookup,
    renew,
    revoke,
  },
};

const printToken = defineCommand({
  summary: "Print the current token",
  usage: "",
  description:
    "Prints the token that commands use: the value of VAULT_TOKEN, or the token stored by the token helper.",
  examples: [["Print the token:", "print token"]],
  output: "plain",
  isLocal: true,
  async run(call) {
    const fromEnvironment = setting(call.terminal.environment, "TOKEN");
    if (fromEnvironment !== undefined) {
      call.say(fromEnvironment);
      return;
    }
    const { openTokenHelper } = await import("../token-helper.ts");
    call.say((await (await openTokenHelper(call.terminal)).get()) ?? "");
  },
});

export const printGroup: CommandGroup = {
  description: "Prints values that commands use.",
  examples: [["Print the current token:", "print token"]],
  entries: {
    token: printToken,
  },
};
