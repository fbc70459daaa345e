// Response wrapping: the response is stored in the cubbyhole of a new single-use token, and the client gets
// that token instead. If unwrapping fails, someone else may have read the response.
import { decodeBase64, encodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { cubbyholeRecord } from "#sdk/framework/cubbyhole-record.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type CoreResponse, endStream } from "../model/core-response.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { WrappingJwt } from "./wrapping-jwt.ts";
import type { WrappingTokens } from "./wrapping-tokens.ts";

/** A response as it is sent over HTTP. */
interface WrittenResponse {
  status: number;
  contentType: string | undefined;
  body: Uint8Array | ReadableStream<Uint8Array> | undefined;
}

export interface ResponseWrappingOptions {
  tokens: WrappingTokens;
  jwt: WrappingJwt;
  maxEntryBytes: number;
  write(result: CoreResponse): WrittenResponse;
}

interface Details {
  status: number;
  contentType: string;
  wrappedAccessor?: string;
}

export type WrappingRequest = Pick<
  Request,
  "namespace" | "namespacePath" | "path" | "headers" | "wrapTtlSeconds"
>;

const JSON_TYPE = "application/json";
// Old clients read `cubbyhole/response` instead of unwrapping.
const RESPONSE = "response";
const DETAILS = "details";

export class ResponseWrapping {
  readonly #options: ResponseWrappingOptions;

  constructor(options: ResponseWrappingOptions) {
    this.#options = options;
  }

  /**
   * Wraps the response in the transaction of its request. One without content is returned unchanged.
   * @param caller display name of the request's token
   */
  wrap(
    transaction: Transaction,
    result: CoreResponse,
    request: WrappingRequest,
    caller: string | undefined,
  ): MaybePromise<CoreResponse> {
    if (!result.response && !result.auth) return result;
    const { status, contentType = JSON_TYPE, body } = this.#options.write(result);
    // An empty list is sent as 404 without a body worth wrapping, unlike a status that the handler has set.
    const isEmpty = body === undefined || (status >= 400 && result.response?.status === undefined);
    if (isEmpty) return result;
    if (!(body instanceof Uint8Array)) {
      endStream(result);
      throwInvalid("this response is a stream and cannot be wrapped");
    }
    this.#requireStorable(body);
    const requested = result.response?.wrap;
    const ttlSeconds = Math.min(
      request.wrapTtlSeconds ?? Number.POSITIVE_INFINITY,
      requested?.ttlSeconds ?? Number.POSITIVE_INFINITY,
    );
    const creationPath = requested?.creationPath ?? request.path;
    const { namespace, namespacePath } = request;
    const wrappedBy = requested?.wrappedBy ?? caller;
    const wrapping = { namespace, namespacePath, creationPath, ttlSeconds, wrappedBy };
    const { id, entry } = this.#options.tokens.issue(transaction, wrapping);
    const wrappedAccessor = result.response?.credentialAccessor ?? result.auth?.accessor;
    const details = { status, contentType, ...(wrappedAccessor !== undefined && { wrappedAccessor }) };
    this.#store(transaction, entry, { body, details });
    return andThen(this.#shownToken(transaction, { id, entry, request, wrappedAccessor }), (token) => ({
      requestId: result.requestId,
      operation: result.operation,
      mountType: result.mountType,
      warnings: result.warnings,
      response: undefined,
      wrap: {
        token,
        accessor: entry.accessor,
        ttlSeconds,
        createdAtMs: transaction.wallOf(entry.createdAtMs),
        creationPath,
        wrappedAccessor,
        ...(result.auth?.policies.includes("root") && { wrapsRootToken: true }),
      },
    }));
  }

  /** Returns the response and removes the token. Of several parallel requests, only one succeeds. */
  async unwrap(transaction: Transaction, entry: TokenEntry): Promise<Unwrapped> {
    const unwrapped = this.#read(transaction, entry);
    await this.#options.tokens.remove(transaction, entry);
    return unwrapped;
  }

  /** The commit would also reject it, but only after the body has been escaped and encrypted. */
  #requireStorable({ length }: Uint8Array): void {
    const { maxEntryBytes } = this.#options;
    if (length <= maxEntryBytes) return;
    const limit = `the response is too large to wrap: it has ${length} bytes; max_entry_size is ${maxEntryBytes}`;
    throw new VaultError("too_large", limit);
  }

  #shownToken(
    transaction: Transaction,
    { id, entry, request, wrappedAccessor }: Issued,
  ): MaybePromise<string> {
    // sys/wrapping/wrap wraps data of the caller, which the server must not vouch for with its signature.
    const isSigned = request.headers.get("x-vault-wrap-format")?.toLowerCase() === "jwt";
    if (!isSigned || request.path === "sys/wrapping/wrap") return id;
    const accessor = wrappedAccessor ?? entry.accessor;
    return this.#options.jwt.sign(transaction, { id, entry, accessor });
  }

  #store(transaction: Transaction, entry: TokenEntry, { body, details }: Content): void {
    const prefix = this.#options.tokens.cubbyholeOf(entry);
    const response = details.contentType === JSON_TYPE ? utf8Text(body) : encodeBase64(body);
    const put = (name: string, data: JsonObject) =>
      transaction.write(cubbyholeRecord, prefix + name, new RawJson(encodeJson(data)));
    put(RESPONSE, { response });
    put(DETAILS, { ...details });
  }

  #read(transaction: Transaction, entry: TokenEntry): Unwrapped {
    const prefix = this.#options.tokens.cubbyholeOf(entry);
    const get = (name: string) => transaction.read(cubbyholeRecord, prefix + name)?.parse();
    const result = get(RESPONSE) as { response: string } | undefined;
    const details = get(DETAILS) as unknown as Details | undefined;
    if (!result || !details) throwInvalid("no information found; wrapping token may have been used");
    const { status, contentType, wrappedAccessor } = details;
    const { response } = result;
    const body = contentType === JSON_TYPE ? new TextEncoder().encode(response) : decodeBase64(response);
    if (!body) throw new TypeError("a stored wrapped response is not valid base64");
    return { response: { status, raw: { contentType, body } }, wrappedAccessor };
  }
}

export interface Unwrapped {
  response: Response;
  wrappedAccessor: string | undefined;
}

interface Issued {
  id: string;
  entry: TokenEntry;
  request: WrappingRequest;
  wrappedAccessor: string | undefined;
}

interface Content {
  body: Uint8Array;
  details: Details;
}
