// What the leader records about a forwarded request, for the standby (docs/decisions/receipts.md).
import { EMPTY_BYTES, utf8, utf8Text } from "#lib/base/bytes.ts";
import { JsonText } from "#lib/base/json/json-text.ts";
import { pooledJson } from "#lib/base/json/pooled-json.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { OVERHEAD_BYTES, open, sealInto } from "#lib/crypto/aes-gcm.ts";
import type { Ticket } from "#sdk/logical/request.ts";
import { MAX_RECEIPT_BYTES, TOKEN_USE_MARK } from "#storage/shared/receipts.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Receipt } from "../model/services.ts";

const NEWLINE = 10;

/**
 * What the encrypted part holds. It is authenticated with the ticket's ID, so a standby cannot misread
 * one kind as another.
 */
const CONTENTS = { json: EMPTY_BYTES, raw: Uint8Array.of(1), use: Uint8Array.of(2) };

/** Without a result that is final and small enough, the receipt only says that the request has begun. */
export function receiptOf(ticket: Ticket, result?: CoreResponse): Receipt {
  const begun = { bytes: ticket.id, term: ticket.term };
  if (!result || result.begun || result.afterCommit || result.newLease?.rejection) return begun;
  const raw = result.response?.raw;
  if (!raw) return sealed(ticket, "json", encodeResult(result));
  if (!(raw.body instanceof Uint8Array) || raw.body.length > MAX_RECEIPT_BYTES) return begun;
  return sealed(ticket, "raw", Buffer.concat([utf8(lineOf(result)), raw.body]));
}

/** @param use for `Request.consumedUse` */
export function receiptOfUse(ticket: Ticket, use: Uint8Array): Receipt {
  return sealed(ticket, "use", use);
}

function sealed({ id, key, term }: Ticket, content: keyof typeof CONTENTS, plaintext: Uint8Array): Receipt {
  const mark = content === "use" ? TOKEN_USE_MARK : EMPTY_BYTES;
  const offset = id.length + mark.length;
  const length = offset + OVERHEAD_BYTES + plaintext.length;
  if (length > MAX_RECEIPT_BYTES) return { bytes: id, term };
  const bytes = Buffer.allocUnsafe(length);
  bytes.set(id);
  bytes.set(mark, id.length);
  sealInto(key, plaintext, associatedData(id, content), { into: bytes, offset });
  return { bytes, term };
}

function associatedData(id: Uint8Array, content: keyof typeof CONTENTS): Uint8Array {
  return content === "json" ? id : Buffer.concat([id, CONTENTS[content]]);
}

/** @returns undefined if it does not decrypt */
export function useIn(content: Uint8Array, { id, key }: Ticket): Uint8Array | undefined {
  return open(key, content, associatedData(id, "use"));
}

/** @param content the receipt after its ID @returns undefined if it does not decrypt */
export function responseIn(
  content: Uint8Array,
  { id, key }: Ticket,
  requestId: string,
): CoreResponse | undefined {
  const plaintext = open(key, content, id) ?? open(key, content, associatedData(id, "raw"));
  if (!plaintext) return undefined;
  const end = plaintext.indexOf(NEWLINE);
  const result: CoreResponse = {
    requestId,
    hasEffect: true,
    ...JSON.parse(utf8Text(plaintext.subarray(0, end))),
  };
  const data = plaintext.subarray(end + 1);
  if (result.response?.raw) result.response.raw.body = data;
  else if (result.response && data.length > 0) {
    if (result.response.bare || result.dataAtTop) result.response.data = JSON.parse(utf8Text(data));
    else result.response.rawData = new RawJson(data);
  }
  return result;
}

/** One line of JSON, then the data, which keeps its exact bytes. */
function encodeResult(result: CoreResponse): Uint8Array {
  const text = new JsonText().literal(lineOf(result));
  const data = result.response?.rawData ?? result.response?.data;
  return pooledJson(data ? text.value(data) : text);
}

function lineOf({
  operation,
  mountType,
  warnings,
  auth,
  wrap,
  lease,
  dataAtTop,
  response,
}: CoreResponse): string {
  const { status, bare, headers, secretsSet, leaseDurationSeconds } = response ?? {};
  const raw = response?.raw && { contentType: response.raw.contentType };
  const line = JSON.stringify({
    operation,
    mountType,
    warnings,
    auth,
    wrap,
    lease,
    dataAtTop: dataAtTop || undefined,
    response: response && { status, bare, raw, headers, secretsSet, leaseDurationSeconds },
  });
  return `${line}\n`;
}
