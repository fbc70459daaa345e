// Databases with an HTTP API.
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type ApiCall, ApiRejection, type ApiServer, callApi } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { type Line, LoginRejected, withoutSecrets } from "./plugin.ts";

export interface WebCall extends ApiCall {
  readonly field: string;
  /** A secret that messages must not contain. */
  readonly secret?: string;
}

/** @returns the response's JSON. @throws LoginRejected, ApiRejection, EgressError */
export async function callServer(
  server: ApiServer,
  { field, secret = "", ...call }: WebCall,
  line: Pick<Line, "web" | "signal">,
): Promise<unknown> {
  try {
    return await callApi(line.web, server, call, line);
  } catch (error) {
    if (!(error instanceof RejectedCallError)) throw error;
    const status = error instanceof ApiRejection ? error.status : 0;
    const report = withoutSecrets(error.message, [secret]);
    if (status === 401)
      throw new LoginRejected(`username, password: the server rejected the login: ${report}`, {
        cause: error,
      });
    throw new ApiRejection(status, `${field}: ${report}`);
  }
}

export function basicLogin(username: string, password: string): { Authorization: string } {
  return { Authorization: `Basic ${encodeBase64(utf8(`${username}:${password}`))}` };
}

/** @throws VaultError invalid_request that names the field */
export function readStatement(
  field: string,
  statements: readonly string[],
): Readonly<Record<string, unknown>> {
  const [statement = "{}", ...others] = statements;
  if (others.length > 0) throwInvalid(`${field}: expected one statement, got ${statements.length}`);
  return objectIn(statement) ?? throwInvalid(`${field}: expected a JSON object`);
}

/** `undefined`: the text is not a JSON object. */
export function objectIn(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    const isObject = typeof parsed === "object" && parsed !== null && !Array.isArray(parsed);
    return isObject ? (parsed as Readonly<Record<string, unknown>>) : undefined;
  } catch {
    return undefined;
  }
}
