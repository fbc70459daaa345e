// The supported auth methods with their fields, requests and MFA. Listed mounts are shown first.
import { isPlainDenial } from "#lib/base/permission-denied.ts";
import type { LoginDescription } from "#sdk/logical/description.ts";
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf } from "../../api/json.ts";
import { hasStatus } from "../../api/read.ts";
import { CATALOG } from "../../texts/catalog.ts";
import { fill, t } from "../../texts/texts.ts";
import { newNonce } from "./at-provider.ts";

export interface Method extends LoginDescription {
  readonly type: string;
}

const TOKEN: Method = {
  type: "token",
  name: t.token,
  summary: "",
  fields: [{ name: "token", label: t.token, help: "", isSecret: true }],
  example: "",
};

/** Interactive methods come first. */
export const METHODS: readonly Method[] = CATALOG.flatMap(({ type, login }) =>
  login ? [{ type, ...login }] : [],
).sort((a, b) => Number(b.isForUsers ?? false) - Number(a.isForUsers ?? false));

/** An auth method at a mount. */
export interface LoginMount {
  /** Its namespace. */
  readonly at: string;
  readonly method: Method;
  /** Without "auth/" and trailing slash; empty if the user must enter it. */
  readonly mount: string;
  readonly name: string;
}

export function tokenLogin(at: string): LoginMount {
  return { at, method: TOKEN, mount: "token", name: TOKEN.name };
}

/** @param at a namespace */
export async function findLoginMounts(at: string, signal: AbortSignal): Promise<readonly LoginMount[]> {
  const path = "sys/internal/ui/mounts";
  const { data } = await send({ method: "GET", path, token: "", at, signal, isQuiet: true });
  const listed = Object.entries(objectOf(data.auth)).flatMap(([path, info]) => {
    const { type, description } = info as JsonObject;
    const method = METHODS.find((one) => one.type === type);
    const mount = path.replace(/\/$/, "");
    return method ? [{ at, method, mount, name: textOf(description) || mount }] : [];
  });
  return [...listed, tokenLogin(at)];
}

/**
 * @param onNumber called with the number to tap if Okta shows several on the phone. @returns `auth` of the
 * response
 */
export async function logInAt(
  { at, method, mount }: Omit<LoginMount, "name">,
  values: Readonly<Record<string, string>>,
  onNumber: (number: string) => void,
): Promise<JsonObject> {
  if (method === TOKEN) return { client_token: (values.token ?? "").trim() };
  const { fields } = method;
  const inPath = fields.find((field) => field.isInPath)?.name;
  // Removes spaces of copied names, but not of passwords.
  const { [inPath ?? ""]: named = "", ...body } = Object.fromEntries(
    fields.map(({ name }) => [name, name === "password" ? values[name] : values[name]?.trim()]),
  );
  const path = `auth/${mount}/login${inPath ? `/${named}` : ""}`;
  const over = new AbortController();
  const nonce =
    method.type === "okta"
      ? showNumber({ at, path: `auth/${mount}/verify`, signal: over.signal }, onNumber)
      : undefined;
  try {
    const sent = nonce === undefined ? body : { ...body, nonce };
    const { body: response } = await send({ method: "POST", path, body: sent, token: "", at, isQuiet: true });
    return objectOf(response.auth);
  } catch (error) {
    // There is no token yet.
    if (hasStatus(error, 403) && isPlainDenial(error.message)) {
      throw new Error(fill(t.noSuchLogin, { path: `auth/${mount}/` }));
    }
    throw error;
  } finally {
    over.abort();
  }
}

const POLL_MS = 1000;

/** Okta may show several numbers on the phone. @returns the nonce for the login */
function showNumber(
  { path, at, signal }: { path: string; at: string; signal: AbortSignal },
  onNumber: (number: string) => void,
): string {
  const nonce = newNonce();
  const timer = setInterval(async () => {
    const asked = { method: "GET", path: `${path}/${nonce}`, token: "", at, isQuiet: true, signal } as const;
    // The login request reports errors.
    const found = await send(asked).catch(() => undefined);
    if (found && !signal.aborted) onNumber(String(found.data.correct_answer));
  }, POLL_MS);
  signal.addEventListener("abort", () => clearInterval(timer));
  return nonce;
}

/** Asks for one of an enforcement's methods, and its code if it uses one. */
type AskCode = (methods: readonly JsonObject[]) => Promise<readonly [method: JsonObject, code: string]>;

interface MfaMethod {
  /** The namespace of the login. */
  readonly at: string;
  readonly askCode: AskCode;
  /** Called while the user must confirm on the phone. */
  readonly onPhone: () => void;
}

/** @param auth of the login's response. @returns the new token */
export async function tokenOf(auth: JsonObject, { at, askCode, onPhone }: MfaMethod): Promise<string> {
  const requirement = objectOf(auth.mfa_requirement);
  const id = textOf(requirement.mfa_request_id);
  if (id === "") return textOf(auth.client_token);
  const codes: Record<string, string[]> = {};
  for (const constraint of Object.values(objectOf(requirement.mfa_constraints))) {
    const { any } = objectOf(constraint);
    const methods = (Array.isArray(any) ? any : []).map(objectOf);
    const [first, second] = methods;
    if (!first || methods.some((one) => textOf(one.id) in codes)) continue;
    const [method, code] = second || first.uses_passcode !== false ? await askCode(methods) : [first, ""];
    if (method.uses_passcode === false) onPhone();
    codes[textOf(method.id)] = method.uses_passcode === false ? [] : [code];
  }
  const body = { mfa_request_id: id, mfa_payload: codes };
  const response = await send({
    method: "POST",
    path: "sys/mfa/validate",
    body,
    token: "",
    at,
    isQuiet: true,
  });
  return textOf(objectOf(response.body.auth).client_token);
}
