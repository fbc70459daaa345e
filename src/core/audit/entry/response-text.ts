// The `response` member of an audit entry.
import { AWAITS_APPROVAL } from "#lib/base/awaits-approval.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { rejectionOf } from "#lib/base/rejection-of.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ByteChunks } from "#sdk/framework/json/byte-chunks.ts";
import type { Pause } from "#sdk/framework/time-slices.ts";
import { isListOperation } from "#sdk/logical/operation.ts";
import type { RawResponse, Response } from "#sdk/logical/response.ts";
import type { AuditOutcome, AuditSubject } from "../../model/audit-log.ts";
import type { CoreResponse } from "../../model/core-response.ts";
import { LeaseFailure } from "../../model/lease.ts";
import type { AuthText } from "./auth-text.ts";
import { objectText, valueText } from "./data-text.ts";
import { largeDataText } from "./large-data-text.ts";
import type { MountTexts } from "./mount-text.ts";
import { type DataRules, dataRules, type ValueText } from "./value-text.ts";

export interface ResponseTextOptions {
  values: ValueText;
  hashedValues: ValueText;
  /** Lists are written as their lengths. */
  elideListResponses: boolean;
  mounts: MountTexts;
  auth: AuthText;
}

/** Stands for the data in a line. JSON cannot contain it unescaped. */
export const DATA_MARK = "\0";

export class ResponseText {
  readonly #options: ResponseTextOptions;
  readonly #prepared = new WeakMap<CoreResponse, ByteChunks | typeof DATA_MARK>();

  constructor(options: ResponseTextOptions) {
    this.#options = options;
  }

  /** Builds the text of large data in time slices, ahead of `of`. @returns its length */
  async prepare(subject: AuditSubject, result: CoreResponse, pause: Pause): Promise<number> {
    const data = this.#dataOf(result);
    if (!data || result.response?.raw) return 0;
    const rules = dataRules(subject, this.#options, this.#options.mounts.of(subject.mount).clearResponseKeys);
    const text = this.#prepared.get(result) ?? (await largeDataText(data, rules, pause));
    this.#prepared.set(result, text);
    return text.length;
  }

  /** Returns the prepared data, if any. The next call of `of` writes `DATA_MARK` in its place. */
  takePrepared({ response, error }: AuditOutcome): ByteChunks | undefined {
    if (!response || error !== undefined) return undefined;
    const prepared = this.#prepared.get(response);
    if (prepared === undefined || prepared === DATA_MARK) return undefined;
    this.#prepared.set(response, DATA_MARK);
    return prepared;
  }

  of(subject: AuditSubject, { response, error }: AuditOutcome): string {
    const mount = this.#options.mounts.of(subject.mount);
    const rules = dataRules(subject, this.#options, mount.clearResponseKeys);
    const members = mount.response === "" ? [] : [mount.response];
    if (error !== undefined) members.push(...this.#failure(error, rules));
    else if (response) members.push(...this.#respond(response, rules));
    return `{${members.join(",")}}`;
  }

  #respond(result: CoreResponse, rules: DataRules): string[] {
    const { auth, lease, response, wrap, warnings } = result;
    const members: string[] = [];
    if (auth) members.push(`"auth":${this.#options.auth.minted(auth)}`);
    if (wrap) members.push(`"wrap_info":${this.#options.auth.wrapping(wrap)}`);
    // Otherwise, a request that a control group holds looks like one that ran and was wrapped.
    if (wrap && warnings.includes(AWAITS_APPROVAL)) members.push('"awaits_approval":true');
    if (lease) members.push(leaseMember(lease.id));
    const data = this.#data(result, rules);
    if (data !== undefined) members.push(`"data":${data}`);
    if (warnings.length > 0) members.push(`"warnings":${this.#list(warnings)}`);
    if (response?.headers) members.push(`"headers":${this.#headers(response.headers)}`);
    return members;
  }

  #data(result: CoreResponse, rules: DataRules): string | undefined {
    const { response } = result;
    if (response?.raw) return this.#raw(response, response.raw, rules.values);
    const data = this.#dataOf(result);
    if (!data) return undefined;
    const prepared = this.#prepared.get(result);
    if (prepared === undefined) return valueText(data, rules, false);
    this.#prepared.delete(result);
    return prepared === DATA_MARK ? prepared : prepared.text();
  }

  #dataOf({ response, operation }: CoreResponse): JsonObject | RawJson | undefined {
    if (response?.rawData) return response.rawData;
    const isElided = this.#options.elideListResponses && isListOperation(operation);
    return isElided && response?.data ? lengthsOf(response.data) : response?.data;
  }

  /** A streamed body is not recorded. */
  #raw({ status }: Response, { contentType, body }: RawResponse, values: ValueText): string {
    const content = body instanceof Uint8Array ? `"http_raw_body":${values.ofBytes(body)},` : "";
    return `{"http_content_type":${values.ofText(contentType)},${content}"http_status_code":${status ?? 200}}`;
  }

  #failure(error: unknown, rules: DataRules): string[] {
    const message = `"error":${this.#options.values.ofText(rejectionOf(error).message)}`;
    if (!(error instanceof VaultError)) return [`"data":{${message}}`];
    const more = isObject(error.data) ? objectText(error.data, rules).slice(1, -1) : "";
    const members = [`"data":{${more === "" ? "" : `${more},`}${message}}`];
    if (error.warnings.length > 0) members.push(`"warnings":${this.#list(error.warnings)}`);
    if (error instanceof LeaseFailure) members.push(leaseMember(error.leaseId));
    return members;
  }

  #list(texts: readonly string[]): string {
    return `[${texts.map((text) => this.#options.values.ofText(text)).join(",")}]`;
  }

  #headers(headers: Readonly<Record<string, string>>): string {
    const members = Object.entries(headers).map(
      ([name, value]) => `${JSON.stringify(name)}:${this.#list([value])}`,
    );
    return `{${members.join(",")}}`;
  }
}

function leaseMember(id: string): string {
  return `"secret":{"lease_id":${JSON.stringify(id)}}`;
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof RawJson);
}

function lengthsOf(data: JsonObject): JsonObject {
  const { keys, key_info: info } = data;
  return {
    ...data,
    ...(Array.isArray(keys) && { keys: keys.length }),
    ...(isObject(info) && { key_info: Object.keys(info).length }),
  };
}
