// Converts a plugin's errors to those that Vault returns.
import { type ErrorCode, oneError, VaultError } from "#lib/base/vault-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { PluginFault, PluginResult } from "./plugin-port.ts";

/** By error type of the plugin protocol. */
const CODES: Readonly<Record<number, ErrorCode>> = {
  4: "invalid_request",
  5: "unsupported_operation",
  6: "unsupported_path",
  7: "invalid_request",
  8: "permission_denied",
};
/** For type 3, which has an HTTP status. */
const BY_STATUS: Readonly<Record<number, ErrorCode>> = {
  400: "invalid_request",
  401: "unauthenticated",
  403: "permission_denied",
  404: "not_found",
  405: "unsupported_operation",
  408: "timed_out",
  409: "outcome_unknown",
  410: "gone",
  412: "missing_state",
  413: "too_large",
  429: "too_many_requests",
  502: "upstream_failed",
};
const STATUS_TYPE = 3;
/** Vault wraps these messages in a longer text, which clients look for. */
const WRAPPED: ReadonlySet<ErrorCode> = new Set([
  "unsupported_operation",
  "unsupported_path",
  "permission_denied",
]);

/** @param data the response's parsed data. @returns `undefined` if the request succeeded */
export function rejectionOf({ fault, response }: PluginResult, data: unknown): VaultError | undefined {
  const members = typeof data === "object" && data !== null ? (data as Record<string, unknown>) : {};
  const { error: text, data: more } = members;
  const names = Object.keys(members);
  const isError = text !== undefined && names.every((name) => name === "error" || name === "data");
  if (!fault && !isError) return undefined;
  const code = fault ? codeOf(fault, response !== undefined) : "invalid_request";
  const message = isError ? String(text) : (fault?.message ?? "");
  return new VaultError(code, WRAPPED.has(code) && !isError ? oneError(message) : message, {
    ...(more !== undefined && more !== null && { data: more }),
  });
}

function codeOf({ type, code }: PluginFault, hasResponse: boolean): ErrorCode {
  if (type === STATUS_TYPE) return BY_STATUS[code] ?? (code < 500 ? "invalid_request" : "internal");
  return CODES[type] ?? (hasResponse ? "invalid_request" : "internal");
}

/** For calls whose errors go directly to the client. */
export function asVaultError(error: unknown): Error {
  if (!(error instanceof EgressError)) return error as Error;
  return new VaultError("upstream_failed", error.message, { cause: error });
}
