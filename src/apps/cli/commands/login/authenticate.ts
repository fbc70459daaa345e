// Logs in with an auth method: prompts for missing data, sends the login, and completes MFA.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { Secret } from "#lib/base/secret.ts";
import { type Envelope, readEnvelope } from "#lib/client/envelope.ts";
import { setting } from "#lib/client/environment.ts";
import { type JsonObject, textOf, textsOf } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { cleanPath } from "../../input/paths.ts";
import { promptHidden, promptPassword } from "../../input/prompt.ts";
import { mfaMethodsOf } from "../../mfa.ts";
import { type LoginMethod, secretOf } from "./login-methods.ts";

export interface LoginRequest {
  readonly method: LoginMethod;
  /** The value of -path. The default is the type's name. */
  readonly path: string | undefined;
  readonly data: JsonObject;
}

/** @throws CliError if data is missing (exit 1) or rejected (exit 2) */
export async function logIn(call: Call<FlagSet>, request: LoginRequest): Promise<Envelope> {
  const { method } = request;
  const data = await completeData(call, method, request.data);
  if (method.type === "token") return await lookUpToken(call, textOf(data.token));
  if (method.type === "oidc") {
    const { logInByBrowser } = await import("./browser-login.ts");
    return await logInByBrowser(call, request.path, data);
  }
  const sent = await signedData(call, method.type, data);
  const { username, ...others } = sent;
  const inPath = namesUserInPath(method);
  if (inPath && textOf(username) === "")
    throw new CliError("Error authenticating: 'username' must be specified (username=NAME)", 2);
  const base = `auth/${cleanPath(request.path ?? method.type)}/login`;
  const path = inPath ? `${base}/${textOf(username)}` : base;
  const what = "Error authenticating";
  const envelope = await call.attempt(
    what,
    sendLogin(call, { type: method.type, path }, inPath ? others : sent),
  );
  if (envelope === undefined) throw new CliError(`${what}: the server's response is empty`, 2);
  return envelope;
}

async function sendLogin(
  call: Call<FlagSet>,
  { type, path }: { readonly type: string; readonly path: string },
  data: JsonObject,
): Promise<Envelope | undefined> {
  const client = await call.clientWithoutToken();
  if (type !== "okta") return client.write(path, data);
  const { logInAtOkta } = await import("./okta-login.ts");
  return logInAtOkta(call, client, path, data);
}

/** Replaces cloud credentials by a signed request that proves them. */
async function signedData(call: Call<FlagSet>, type: string, data: JsonObject): Promise<JsonObject> {
  if (type !== "aws" && type !== "alicloud") return data;
  const { dataOfCloud } = await import("./cloud-login.ts");
  return await dataOfCloud(type, data, call.terminal.environment);
}

async function lookUpToken(call: Call<FlagSet>, token: string): Promise<Envelope> {
  const client = (await call.clientWithoutToken()).with({ token: Secret.ofText(token) });
  const what = "Error authenticating: error looking up token";
  const lookup = client.envelope({ method: "GET", path: "auth/token/lookup-self" });
  const found = (await call.attempt(what, lookup))?.data;
  if (found === undefined) throw new CliError(`${what}: the server's response is empty`, 2);
  return loginWith(token, found);
}

/** Presents an existing token as a login response. @param found its lookup data */
export function loginWith(token: string, found: JsonObject = {}): Envelope {
  const { meta = null, ttl = 0 } = found;
  const own = textsOf(found.policies);
  const policies = [...new Set([...own, ...textsOf(found.identity_policies)])];
  const known = { client_token: token, token_policies: own, policies, metadata: meta, lease_duration: ttl };
  return readEnvelope({ auth: { ...found, ...known, orphan: false } });
}

/** Environment variables that replace the secret prompt, by method type. */
const SECRET_VARIABLES: Readonly<Record<string, string>> = {
  github: "AUTH_GITHUB_TOKEN",
  ldap: "LDAP_PASSWORD",
};

async function completeData(call: Call<FlagSet>, method: LoginMethod, data: JsonObject): Promise<JsonObject> {
  const secret = secretOf(method);
  if (secret === undefined || Object.hasOwn(data, secret.name)) return data;
  if (namesUserInPath(method) && !Object.hasOwn(data, "username")) return data;
  const variable = SECRET_VARIABLES[method.type];
  const known = variable && setting(call.terminal.environment, variable);
  if (known !== undefined) return { ...data, [secret.name]: known };
  const ask = secret.name === "password" ? promptPassword : promptHidden;
  const response = await ask(
    call,
    secret.question,
    `use ${method.type === "token" ? "-" : `${secret.name}=-`} to read it from standard input`,
  );
  return { ...data, [secret.name]: response };
}

function namesUserInPath({ fields }: LoginMethod): boolean {
  return fields.some(({ isInPath }) => isInPath);
}

/**
 * Prompts for the passcode if the login needs exactly one MFA method.
 * @returns the validated login, or `undefined` if the user must choose a method and validate it
 */
export async function completeMfa(
  call: Call<FlagSet>,
  requirement: JsonObject,
): Promise<Envelope | undefined> {
  const [factor, ...others] = mfaMethodsOf(requirement);
  const mayAsk = call.terminal.stdinIsTty && call.shared["non-interactive"] !== true;
  if (factor === undefined || others.length > 0 || (factor.usesPasscode && !mayAsk)) return undefined;
  const question = `Enter the passphrase for methodID "${factor.id}" of type "${factor.type}" (will be hidden): `;
  if (!factor.usesPasscode) call.warn(`Approve the login on your phone (${factor.name || factor.type}).`);
  const codes = factor.usesPasscode
    ? [await promptHidden(call, question, "validate it with sys/mfa/validate")]
    : [];
  const body = { mfa_request_id: requirement.mfa_request_id ?? "", mfa_payload: { [factor.id]: codes } };
  const client = await call.clientWithoutToken();
  return await call.attempt("Error validating MFA", client.write("sys/mfa/validate", body));
}
