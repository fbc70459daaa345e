// A client could cut a credential into ranges that match nothing, and join them. So the proxy requests a
// wider range, redacts it, and only then cuts out the bytes that the client asked for.
import { Readable, Transform } from "node:stream";
import type { WireResponse } from "#lib/client/transport.ts";
import { BrokerRejection } from "./broker-rejection.ts";
import { isCompressed, WITHHELD_BYTES } from "./content-encoding.ts";
import type { RequestHead } from "./credentials/place-credential.ts";

/** The part of a response body that the client gets. */
export interface Cut {
  readonly skip: number;
  readonly length: number;
}

export interface RangedResponse {
  /** Its headers describe the body after the cut. */
  readonly response: WireResponse;
  readonly cut?: Cut;
}

/** Offsets are inclusive, as in HTTP. */
interface Span {
  readonly first: number;
  readonly last: number;
}
type Wanted = Span | { readonly suffix: number };

/** How much must be searched on each side of a range. */
interface Margins {
  readonly before: number;
  readonly after: number;
}

/** Azure Storage prefers its own header. */
const RANGE_HEADERS = ["x-ms-range", "range"];
/** In other methods, these headers say where to write. Dropbox downloads with POST. */
const DOWNLOADS = new Set(["GET", "POST"]);
/** These would cover the wider range. */
const CHECKSUM = /^(content-(md5|digest)$|x-amz-checksum-|x-ms-content-crc64$)/;
const RANGE_CHECKSUM_REQUEST = /^x-ms-(range-get-content-|structured-body$)/;
/** Each range of a compressed body downloads all that precedes it. */
const MAX_COMPRESSED_OFFSET_MIB = 128;

interface Widening {
  /** The longest possible match. */
  readonly margin: number;
  /** Whether a compressed body is searched, which requires its start. */
  readonly decompresses: boolean;
  readonly isRepeatable: boolean;
}

/** @throws BrokerRejection */
export async function sendWithWiderRange(
  head: RequestHead,
  { margin, decompresses, isRepeatable }: Widening,
  send: (head: RequestHead) => Promise<WireResponse>,
): Promise<RangedResponse> {
  if (head.method === "HEAD") return { response: await send(head) };
  const isDownload = DOWNLOADS.has(head.method);
  const wanted = isDownload ? wantedBy(head) : undefined;
  if (wanted === undefined) return { response: whole(await send(isDownload ? withoutRange(head) : head)) };
  const margins = { before: margin, after: margin };
  const response = await send(withRange(head, wanted, margins));
  const part = partOf(response);
  if (part && isRepeatable && resolve(wanted, part.size).first >= part.size) {
    // Clients read the host's error body, such as S3's InvalidRange. If the object has grown, no byte of
    // this unwidened range may pass.
    response.body.destroy();
    const error = await send(head);
    return error.status === 416 ? { response: error } : unsatisfiable(error, part.size);
  }
  // Encoded bytes that stay encoded need no margins. Any that the host returned are still searched.
  if (!decompresses && response.headers["content-encoding"] !== undefined)
    return cutOut(response, wanted, { before: 0, after: 0 });
  if (part === undefined || !decompresses || !isCompressed(response))
    return cutOut(response, wanted, margins);
  const span = resolve(wanted, part.size);
  if (span.first > span.last) return unsatisfiable(response, part.size);
  if (!isRepeatable) throw rejected(response, "a range of a compressed body needs a GET without a body");
  if (span.first > MAX_COMPRESSED_OFFSET_MIB * 2 ** 20)
    throw rejected(
      response,
      `a range of a compressed body must start within ${MAX_COMPRESSED_OFFSET_MIB} MiB`,
    );
  response.body.destroy();
  const fromStart = { before: Infinity, after: WITHHELD_BYTES };
  return cutOut(await send(withRange(head, span, fromStart)), span, fromStart);
}

/** Other units, such as PostgREST's rows, stay. A server may always respond with the whole body. */
export function withoutRange(head: RequestHead): RequestHead {
  const isByteRange = (name: string, value: string) => RANGE_HEADERS.includes(name) && /bytes/i.test(value);
  const headers = Object.entries(head.headers).filter(([name, value]) => !isByteRange(name, value));
  return { ...head, headers: Object.fromEntries(headers) };
}

/** @returns `undefined` unless the request names exactly one valid byte range */
function wantedBy({ headers }: RequestHead): Wanted | undefined {
  const text = RANGE_HEADERS.map((name) => headers[name]).find((value) => value !== undefined) ?? "";
  const [, first = "", last = ""] = /^bytes ?= ?(\d{0,15})-(\d*)$/i.exec(text) ?? [];
  if (first === "") return last === "" || last.length > 15 ? undefined : { suffix: Number(last) };
  const span = { first: Number(first), last: last === "" || last.length > 15 ? Infinity : Number(last) };
  return span.first <= span.last ? span : undefined;
}

function withRange(head: RequestHead, wanted: Wanted, { before, after }: Margins): RequestHead {
  const range =
    "suffix" in wanted
      ? `bytes=-${wanted.suffix + before}`
      : `bytes=${Math.max(0, wanted.first - before)}-${wanted.last === Infinity ? "" : wanted.last + after}`;
  const headers = Object.entries(head.headers)
    .filter(([name]) => !RANGE_CHECKSUM_REQUEST.test(name))
    .map(([name, value]) => [name, RANGE_HEADERS.includes(name) ? range : value]);
  return { ...head, headers: Object.fromEntries(headers) };
}

function resolve(wanted: Wanted, size: number): Span {
  return "suffix" in wanted
    ? { first: Math.max(0, size - wanted.suffix), last: size - 1 }
    : { first: wanted.first, last: Math.min(wanted.last, size - 1) };
}

/** The byte range of a response. If the total size is unknown, the range is assumed to reach the end. */
function partOf({ status, headers }: WireResponse): (Span & { readonly size: number }) | undefined {
  const match = /^bytes[ =](\d{1,15})-(\d{1,15})\/(\d{1,15}|\*)$/i.exec(String(headers["content-range"]));
  if (!match || (status !== 206 && status !== 200)) return undefined;
  const [first, last] = [Number(match[1]), Number(match[2])];
  return { first, last, size: match[3] === "*" ? last + 1 : Number(match[3]) };
}

/** Rejects a byte range that the client obtained in a way that the proxy does not widen. */
function whole(response: WireResponse): WireResponse {
  const { status, headers } = response;
  const part = partOf(response);
  const isBytes = /^(bytes|multipart\/(x-)?byteranges)/i;
  const isPartial = part
    ? part.first > 0 || !String(headers["content-range"]).endsWith(`/${part.last + 1}`)
    : [headers["content-range"], headers["content-type"]].some((value) => isBytes.test(String(value)));
  if (status === 206 && isPartial) throw rejected(response, "only one range in a Range header is supported");
  return response;
}

function cutOut(response: WireResponse, wanted: Wanted, { before, after }: Margins): RangedResponse {
  const part = partOf(response);
  if (part === undefined) {
    if (response.status !== 206 || response.headers["content-length"] === "0") return { response };
    throw rejected(response, "it has no valid Content-Range");
  }
  const { first, last: wantedLast } = resolve(wanted, part.size);
  if (first > wantedLast) return unsatisfiable(response, part.size);
  // Some servers limit the size of a range.
  const last = Math.min(wantedLast, part.last === part.size - 1 ? part.last : part.last - after);
  const received = String(part.last - part.first + 1);
  const isComplete = (response.headers["content-length"] ?? received) === received;
  if (part.first > Math.max(0, first - before) || last < first || !isComplete)
    throw rejected(response, "the host did not return the requested range");
  const cut = { skip: first - part.first, length: last - first + 1 };
  const size = String(response.headers["content-range"]).split("/")[1];
  const headers = {
    ...Object.fromEntries(Object.entries(response.headers).filter(([name]) => !CHECKSUM.test(name))),
    "content-range": `bytes ${first}-${last}/${size}`,
    "content-length": String(cut.length),
  };
  return { response: { ...response, status: 206, headers }, cut };
}

/** The client's range starts after the end, although the wider one does not. */
function unsatisfiable(response: WireResponse, size: number): RangedResponse {
  response.body.destroy();
  const headers = { "content-range": `bytes */${size}`, "content-length": "0" };
  return { response: { ...response, status: 416, headers, body: Readable.from([]) } };
}

function rejected({ body }: WireResponse, reason: string): BrokerRejection {
  body.destroy();
  return new BrokerRejection(502, `cannot redact a partial response: ${reason}; request the whole body`);
}

/** Fails if the body is too short. */
export function cutStream({ skip, length }: Cut): Transform {
  let offset = 0;
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      const part = chunk.subarray(Math.max(0, skip - offset), Math.max(0, skip + length - offset));
      offset += chunk.length;
      done(null, part.length === 0 ? undefined : part);
    },
    flush: (done) => done(offset < skip + length ? new Error("the range is incomplete") : null),
  });
}
