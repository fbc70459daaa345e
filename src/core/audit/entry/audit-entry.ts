// Formats one device's audit entries as JSON lines in Vault's format: a request before its handler runs, a
// response before it is sent. See docs/reference/audit-format.md for fields and differences.

import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { type ErrorCode, oneError, VaultError } from "#lib/base/vault-error.ts";
import { isLarge } from "#sdk/framework/json/large-json.ts";
import { type Pause, timeSlices } from "#sdk/framework/time-slices.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { AuditOutcome, AuditSubject } from "../../model/audit-log.ts";
import type { HeaderRules } from "../audited-headers.ts";
import { AuthText } from "./auth-text.ts";
import { auditedParameters, parametersText } from "./data-text.ts";
import { largeDataText } from "./large-data-text.ts";
import type { MountTexts } from "./mount-text.ts";
import { DATA_MARK, ResponseText } from "./response-text.ts";
import { type DataRules, dataRules, type ValueText } from "./value-text.ts";

export type EntryKind = "request" | "response";

export interface EntryOptions {
  /** For everything but headers and keys of the seal. */
  values: ValueText;
  /** For values that are hashed even on a device with `log_raw`. */
  hashedValues: ValueText;
  hmacAccessor: boolean;
  elideListResponses: boolean;
  prefix: string;
  mounts: MountTexts;
  headers(): HeaderRules;
}

/** The `request` member before and after its operation, which authorization can change. */
interface RequestText {
  head: string;
  tail: string;
}

/** Longer text is built again for the response, or every device would hold its copy at the same time. */
const MAX_CACHED_LENGTH = 4 * 1024 * 1024;

/** Whether building the entry in one step would stall the thread. Such an entry needs `prepare`. */
export function hasLargeData({ request }: AuditSubject, { response }: AuditOutcome): boolean {
  return (
    isLarge(request.parameters.keys()) ||
    isLarge(request.parameters.values()) ||
    isLarge([response?.response?.rawData ?? response?.response?.data])
  );
}

export class AuditEntry {
  readonly #options: EntryOptions;
  readonly #auth: AuthText;
  readonly #response: ResponseText;
  /** Cached, since a request appears in two entries. */
  readonly #requests = new WeakMap<AuditSubject, RequestText>();

  constructor(options: EntryOptions) {
    this.#options = options;
    this.#auth = new AuthText(options);
    this.#response = new ResponseText({ ...options, auth: this.#auth });
  }

  /** Hashes the data of the entry in time slices, ahead of `line`. @returns about the line's length */
  async prepare(subject: AuditSubject, { response }: AuditOutcome, pause: Pause): Promise<number> {
    if (subject.request.parameters.size > 0 && !this.#requests.has(subject)) {
      const data = await largeDataText(auditedParameters(subject), this.#requestRules(subject), pause);
      this.#requests.set(subject, this.#describe(subject, data.text()));
    }
    const responseLength = response ? await this.#response.prepare(subject, response, pause) : 0;
    return responseLength + (this.#requests.get(subject)?.tail.length ?? 0);
  }

  /** The whole line, including the newline. */
  line(kind: EntryKind, subject: AuditSubject, outcome: AuditOutcome, time: string): string {
    const { error, response: result } = outcome;
    const isAllowed = error === undefined || errorCode(error) !== "permission_denied";
    // For a login, the response entry shows the new token as `auth`.
    const isLogin = result?.auth !== undefined && !subject.token;
    const auth = isLogin && result.auth ? this.#auth.minted(result.auth) : this.#auth.of(subject, isAllowed);
    const request = this.#request(subject, subject.operation);
    const response = kind === "response" ? `,"response":${this.#response.of(subject, outcome)}` : "";
    const failed = error === undefined ? errorOfStatus(result?.response?.status) : error;
    const failure = failed === undefined ? "" : `,${errorMembers(failed)}`;
    return `${this.#options.prefix}{"time":"${time}","type":"${kind}","auth":${auth},"request":${request}${response}${failure}}\n`;
  }

  /** As `line`, but the prepared data of a response never becomes a string. */
  bytes(
    kind: EntryKind,
    subject: AuditSubject,
    outcome: AuditOutcome,
    time: string,
  ): MaybePromise<Uint8Array> {
    const data = kind === "response" ? this.#response.takePrepared(outcome) : undefined;
    const line = this.line(kind, subject, outcome, time);
    if (!data) return Buffer.from(line);
    const at = line.lastIndexOf(DATA_MARK);
    return data.join(timeSlices(), line.slice(0, at), line.slice(at + 1));
  }

  /** The test entry written when a device is enabled. */
  testLine(requestId: string, time: string): string {
    return `${this.#options.prefix}{"time":"${time}","type":"request","auth":{"token_type":"default"},"request":{"id":"${requestId}","operation":"update","namespace":{"id":"root"},"path":"sys/audit/test"}}\n`;
  }

  #request(subject: AuditSubject, operation: string): string {
    let text = this.#requests.get(subject);
    if (!text) {
      text = this.#describe(subject, parametersText(auditedParameters(subject), this.#requestRules(subject)));
      this.#requests.set(subject, text);
    }
    if (text.tail.length > MAX_CACHED_LENGTH) this.#requests.delete(subject);
    return `${text.head}"operation":"${operation}",${text.tail}`;
  }

  #requestRules(subject: AuditSubject): DataRules {
    return dataRules(subject, this.#options, this.#options.mounts.of(subject.mount).clearRequestKeys);
  }

  #describe(subject: AuditSubject, data: string | undefined): RequestText {
    const { request } = subject;
    const mount = this.#options.mounts.of(subject.mount);
    const token = this.#auth.token(subject);
    const clientId = token ? `"client_id":${JSON.stringify(token.clientId)},` : "";
    const dataMember = data === undefined ? "" : `,"data":${data}`;
    return {
      head: `{"id":${JSON.stringify(request.id)},${clientId}`,
      tail: `${mount.request}${this.#tokenMembers(subject)}${whereMembers(request)}${dataMember}${originMembers(request)}${staleMember(request)}${this.#headers(request)}}`,
    };
  }

  #tokenMembers(subject: AuditSubject): string {
    const token = this.#auth.token(subject);
    if (token) return `"client_token":${token.clientToken},"client_token_accessor":${token.accessor},`;
    const presented = subject.request.token;
    return presented ? `"client_token":${this.#options.values.ofBytes(presented.reveal())},` : "";
  }

  #headers(request: Request): string {
    let text = "";
    for (const [name, { hmac }] of this.#options.headers()) {
      const value = request.headers.get(name);
      if (value === undefined) continue;
      const shown = hmac ? this.#options.hashedValues.ofText(value) : JSON.stringify(value);
      text += `${text === "" ? ',"headers":{' : ","}${JSON.stringify(name)}:[${shown}]`;
    }
    return text === "" ? "" : `${text}}`;
  }
}

function whereMembers({ namespace, namespacePath, path }: Request): string {
  const own = namespacePath ? `,"path":${JSON.stringify(namespacePath)}` : "";
  return `"namespace":{"id":${JSON.stringify(namespace)}${own}},"path":${JSON.stringify(path)}`;
}

function staleMember({ staleSeconds }: Request): string {
  return staleSeconds === undefined ? "" : `,"stale_seconds":${staleSeconds}`;
}

function originMembers({ connection, wrapTtlSeconds, parentId, isComparison, recovery }: Request): string {
  const purpose = (isComparison ? ',"comparison":true' : "") + (recovery ? ',"recovery":true' : "");
  const parent = parentId === undefined ? "" : `,"parent_id":${JSON.stringify(parentId)}${purpose}`;
  const origin = `${parent},"remote_address":${JSON.stringify(connection.remoteAddress)},"remote_port":${connection.remotePort}`;
  return wrapTtlSeconds === undefined ? origin : `${origin},"wrap_ttl":${wrapTtlSeconds}`;
}

/**
 * Vault's own phrases, where it has some. A message may contain input of the client (as in CVE-2025-4166), so
 * only the hashed `response.data.error` has it.
 */
const PHRASES: Partial<Record<ErrorCode, string>> = {
  permission_denied: oneError(PERMISSION_DENIED),
  unsupported_path: oneError("unsupported path"),
  unsupported_operation: oneError("unsupported operation"),
  invalid_request: oneError("invalid request"),
  sealed: "Vault is sealed",
};

function errorCode(error: unknown): ErrorCode {
  return error instanceof VaultError ? error.code : "internal";
}

/**
 * Handlers of other protocols, such as Apollo, ACME and OIDC, return their errors as responses. As in Vault,
 * a 404 is not an error.
 */
function errorOfStatus(status = 200): VaultError | undefined {
  if (status < 400 || status === 404) return undefined;
  if (status === 401 || status === 403) return new VaultError("permission_denied", "");
  return new VaultError(status < 500 ? "invalid_request" : "internal", "");
}

/** Members that describe the failure: `"error":…,"error_code":…`, and the reason for a denial. */
function errorMembers(error: unknown): string {
  const code = errorCode(error);
  const phrase = PHRASES[code] ?? oneError(code.replaceAll("_", " "));
  const members = `"error":${JSON.stringify(phrase)},"error_code":"${code}"`;
  const isRejected = code === "permission_denied" || code === "invalid_credentials";
  const reason = error instanceof VaultError && isRejected ? error.cause : undefined;
  return typeof reason === "string" ? `${members},"error_reason":${JSON.stringify(reason)}` : members;
}
