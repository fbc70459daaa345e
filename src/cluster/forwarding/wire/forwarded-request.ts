// Encodes a client's request for another node, including its address, certificate and headers.
import { RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { Secret } from "#lib/base/secret.ts";
import { coffer } from "#proto/forwarding.js";
import type { Operation } from "#sdk/logical/operation.ts";
import {
  hasQueryBesideBody,
  type Parameter,
  type Request,
  type RequestHeaders,
  type Ticket,
} from "#sdk/logical/request.ts";

const { Request: Message } = coffer.forwarding.v1;
type IParameter = coffer.forwarding.v1.IParameter;
type IRequest = coffer.forwarding.v1.IRequest;

const OPERATIONS: ReadonlySet<string> = new Set<Operation>([
  "read",
  "create",
  "update",
  "delete",
  "list",
  "scan",
  "patch",
  "recover",
  "help",
]);

/** A raw body is sent separately (upload.ts). */
export function encodeRequest(request: Request): Uint8Array {
  const { connection, headers, token } = request;
  const needsTarget = headers.get("authorization") || hasQueryBesideBody(request);
  return Message.encode({
    id: request.id,
    operation: request.operation,
    path: request.path,
    namespace: request.givenNamespace ?? ROOT_NAMESPACE,
    parameters: [...request.parameters].map(parameterOf),
    ...(token && { token: token.reveal(), hasToken: true }),
    remoteAddress: connection.remoteAddress,
    remotePort: connection.remotePort,
    ...(connection.clientCertificate && { clientCertificate: connection.clientCertificate }),
    clientIntermediates: [...(connection.clientIntermediates ?? [])],
    headers: headers.names().map((name) => ({ name, value: headers.get(name) ?? "" })),
    wrapTtlSeconds: request.wrapTtlSeconds ?? 0,
    isOpenToAnybody: request.isFromNode === true,
    isHead: request.isHead === true,
    ...(request.rawBody && { hasUpload: true }),
    ...(request.ticket && { ticket: request.ticket }),
    ...(request.consumedUse && { consumedUse: request.consumedUse }),
    ...(request.target && needsTarget && { target: request.target }),
  }).finish();
}

/**
 * @param openUpload called if the request has a raw body
 * @returns `undefined` if the bytes are not a request
 */
export function decodeRequest(
  bytes: Uint8Array,
  openUpload?: () => AsyncIterable<Uint8Array>,
): Request | undefined {
  const message = decoded(bytes);
  if (message === undefined || !OPERATIONS.has(message.operation ?? "")) return undefined;
  return {
    id: message.id ?? "",
    operation: message.operation as Operation,
    path: message.path ?? "",
    namespace: ROOT_NAMESPACE,
    ...(message.namespace && message.namespace !== ROOT_NAMESPACE && { givenNamespace: message.namespace }),
    parameters: new Map((message.parameters ?? []).map((one) => [one.name ?? "", parameterFrom(one)])),
    token: message.hasToken === true ? new Secret(new Uint8Array(message.token ?? [])) : undefined,
    connection: connectionFrom(message),
    headers: new ForwardedHeaders(message),
    ...(message.hasUpload && openUpload && { rawBody: openUpload() }),
    ...(message.ticket && { ticket: ticketFrom(message.ticket) }),
    ...(message.consumedUse?.length && { consumedUse: new Uint8Array(message.consumedUse) }),
    ...(message.isOpenToAnybody && { isFromNode: true }),
    ...(message.isHead && { isHead: true }),
    ...(message.target && { target: message.target }),
    ...(message.wrapTtlSeconds && { wrapTtlSeconds: Number(message.wrapTtlSeconds) }),
  };
}

function connectionFrom(message: IRequest): Request["connection"] {
  const { remoteAddress, remotePort, clientCertificate: certificate, clientIntermediates: others } = message;
  return {
    remoteAddress: remoteAddress ?? "",
    remotePort: remotePort ?? 0,
    ...(certificate?.length && { clientCertificate: new Uint8Array(certificate) }),
    ...(others?.length && { clientIntermediates: others.map((one) => new Uint8Array(one)) }),
  };
}

function ticketFrom({ id, term, key }: coffer.forwarding.v1.ITicket): Ticket {
  return { id: id ?? new Uint8Array(), term: Number(term), key: key ?? new Uint8Array() };
}

function decoded(bytes: Uint8Array): IRequest | undefined {
  try {
    return Message.decode(bytes);
  } catch {
    return undefined;
  }
}

function parameterOf([name, value]: [string, Parameter]): IParameter {
  if (typeof value === "string") return { name, text: value };
  return value instanceof RawJson ? { name, json: value.bytes } : { name, texts: { texts: [...value] } };
}

function parameterFrom({ json, text, texts }: IParameter): Parameter {
  if (json) return new RawJson(ownBytes(json));
  return texts ? (texts.texts ?? []) : (text ?? "");
}

/** Shorter values are copied, since a view would keep the whole message in memory. */
const LONG_BYTES = 64 * 1024;

function ownBytes(json: Uint8Array): Uint8Array {
  return json.length < LONG_BYTES
    ? new Uint8Array(json)
    : new Uint8Array(json.buffer as ArrayBuffer, json.byteOffset, json.length);
}

class ForwardedHeaders implements RequestHeaders {
  readonly #values: ReadonlyMap<string, string>;

  constructor({ headers }: IRequest) {
    this.#values = new Map((headers ?? []).map(({ name, value }) => [name ?? "", value ?? ""]));
  }

  get(name: string): string | undefined {
    return this.#values.get(name.toLowerCase());
  }

  names(): readonly string[] {
    return [...this.#values.keys()];
  }
}
