// `login`: gets a token and stores it for subsequent commands.

import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { setting, settingName } from "#lib/client/environment.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { readOneValue, warnOfSecretInArguments } from "../../input/prompt.ts";
import { fieldValue } from "../../output/envelope-fields.ts";
import { printEnvelope, printField } from "../../output/print.ts";
import { completeMfa, logIn, loginWith } from "./authenticate.ts";
import { type LoginMethod, loginMethodOf, secretOf } from "./login-methods.ts";

export const login = defineCommand({
  summary: "Log in and store the token",
  usage: "[options] [AUTH K=V...]",
  description:
    "Logs in and stores the token for subsequent commands. The default method is token. The command " +
    "prompts for missing credentials without echoing them.",
  examples: [
    ["Log in with a token:", "login"],
    ["Log in with username and password:", "login -method=userpass username=sally"],
    ["Log in with a browser at an OpenID Connect provider:", "login -method=oidc role=staff"],
    ["Log in with a method at another path:", "login -method=ldap -path=staff username=sally"],
    ["Get a token for a script:", "login -token-only -method=approle role_id=… secret_id=@secret"],
    ["Read the token from standard input:", "{program} login - < token.txt"],
  ],
  flags: {
    method: textFlag("Type of the auth method, such as userpass or ldap. The default is token."),
    path: textFlag("Path of the auth method. The default is its type."),
    "no-print": switchFlag("Do not print the token. It is still stored."),
    "no-store": switchFlag("Print the token without storing it."),
    "token-only": switchFlag("Print only the token, without storing it."),
  },
  takesData: true,
  async run(call) {
    const { flags } = call;
    const tokenOnly = flags["token-only"];
    const store = !flags["no-store"] && !tokenOnly;
    if (tokenOnly && flags["no-print"]) throw new CliError("-no-print cannot be combined with -token-only");
    const method = methodOf(call, flags.method ?? "token");
    const data = await loginData(call, method);
    const checked =
      tokenOnly && method.type === "token" && typeof data.token === "string"
        ? loginWith(data.token)
        : await logIn(call, { method, path: flags.path, data });
    const envelope = await completeLogin(call, checked, store);
    if (envelope.auth?.mfaRequirement !== undefined) return await printMfa(call, envelope);
    const token = envelope.auth?.clientToken ?? "";
    const kept = store ? await storeToken(call, token) : "not asked";
    if (tokenOnly)
      return await printField(
        call,
        fieldValue(envelope, envelope.wrapInfo === undefined ? "token" : "wrapping_token"),
        "token",
      );
    if (flags["no-print"]) return kept === "failed" ? 2 : 0;
    if (call.isHumanReadable) explainStorage(call, kept);
    await printEnvelope(call, envelope);
    return kept === "failed" ? 2 : 0;
  },
});

/** @throws CliError for an unknown type */
function methodOf(call: Call<FlagSet>, given: string): LoginMethod {
  const type = given.trim().toLowerCase();
  const method = loginMethodOf(type);
  if (method !== undefined) return method;
  throw new CliError(
    `Unknown auth method: ${type}. "${call.program} auth list" shows the enabled types. For types that this command does not support, "${call.program} write auth/PATH/login K=V..." gets a token.`,
  );
}

/** The first argument of the token method may be the token itself. */
async function loginData(call: Call<FlagSet>, method: LoginMethod): Promise<JsonObject> {
  const [first = "", ...rest] = call.args;
  if (method.type !== "token" || call.args.length === 0 || first.includes("=")) {
    if (call.args.some((word) => holdsSecret(word, method))) warnOfSecretInArguments(call, "secret");
    return await readDataArguments(call.terminal, call.args);
  }
  if (first === "-")
    return { token: await readOneValue(call), ...(await readDataArguments(call.terminal, rest)) };
  warnOfSecretInArguments(call, "token");
  return { token: first.trim(), ...(await readDataArguments(call.terminal, rest)) };
}

const CLOUD_SECRETS = ["secret_key", "aws_secret_access_key"];

/** `name=-` and `name=@file` keep the value out of the arguments. */
function holdsSecret(word: string, method: LoginMethod): boolean {
  const [, name = ""] = /^(\w+)=[^-@]/.exec(word) ?? [];
  return name !== "" && [secretOf(method)?.name, ...CLOUD_SECRETS].includes(name);
}

/** Completes MFA and unwraps the token, if necessary. */
async function completeLogin(call: Call<FlagSet>, envelope: Envelope, store: boolean): Promise<Envelope> {
  const requirement = envelope.auth?.mfaRequirement;
  if (requirement !== undefined) {
    return (await completeMfa(call, requirement)) ?? envelope;
  }
  if (envelope.wrapInfo === undefined || !store) return envelope;
  const { unwrapToken } = await import("../data.ts");
  const { openClient } = await import("../../open-client.ts");
  // With -wrap-ttl the server would wrap this response, too.
  using client = await openClient(call.terminal, { ...call.shared, "wrap-ttl": "" }, "without token");
  const unwrapping = unwrapToken(client, envelope.wrapInfo.token);
  const unwrapped = await call.attempt("Error unwrapping token", unwrapping);
  if (unwrapped?.auth === undefined) throw new CliError("the wrapped response contains no token", 2);
  return unwrapped;
}

async function printMfa(call: Call<FlagSet>, envelope: Envelope): Promise<undefined> {
  call.warn(
    `MFA is required. Complete the login with: ${commandLine(`${call.program} write`, call.target, "sys/mfa/validate")} mfa_request_id=… mfa_payload='{"METHOD ID": ["CODE"]}'\n`,
  );
  return await printEnvelope(call, envelope);
}

async function storeToken(call: Call<FlagSet>, token: string): Promise<"kept" | "failed"> {
  const { openTokenHelper } = await import("../../token-helper.ts");
  try {
    await (await openTokenHelper(call.terminal, call.shared.address)).store(token);
    return "kept";
  } catch (error) {
    call.warn(`Error storing token: ${error instanceof Error ? error.message : error}`);
    return "failed";
  }
}

function explainStorage(call: Call<FlagSet>, kept: "kept" | "failed" | "not asked"): void {
  const { environment } = call.terminal;
  if (setting(environment, "TOKEN") !== undefined) {
    const name = settingName(environment, "TOKEN");
    call.warn(
      `WARNING! The ${name} environment variable is set! Its value takes precedence over the stored token: unset ${name} or set it to the new token.\n`,
    );
  }
  if (kept === "failed") {
    call.warn("The login succeeded, but the token was not stored. It is shown below.\n");
  }
  if (kept === "not asked") {
    call.warn(
      "The token was not stored in token helper. Set the VAULT_TOKEN environment variable or pass the token below with each request to the server.\n",
    );
  }
  if (kept !== "kept") return;
  call.say(`Success! You are now authenticated. The token information displayed below is
already stored in the token helper. You do NOT need to run "${call.program} login"
again. Future requests will automatically use this token.
`);
}
