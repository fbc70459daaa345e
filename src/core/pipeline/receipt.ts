// What the leader records about a forwarded request, for the standby (docs/decisions/receipts.md).
import { utf8Text } from "#lib/base/bytes.ts";
import { JsonText } from "#lib/base/json/json-text.ts";
import { pooledJson } from "#lib/base/json/pooled-json.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { OVERHEAD_BYTES, open, sealInto } from "#lib/crypto/aes-gcm.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request, Ticket } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Route } from "../model/route.ts";

/** Enough for a certificate with its chain and key. */
const MAX_RESPONSE_BYTES = 32 * 1024;
const NEWLINE = 10;

/** Whether the request has no effect other than its commit and a use of its token. */
export function isTransactional(route: Route | undefined, request: Request): boolean {
  const { operation, headers } = request;
  // An MFA service sends a push notification, or consumes a passcode.
  if (operation === "recover" || concernsSnapshot(request) || headers.get("x-vault-mfa") !== undefined)
    return false;
  if (!route?.match || operation === "help") return true;
  const { path } = route.match;
  const declared = path.operations[operation === "create" ? "update" : operation];
  if (declared?.isExternal) return false;
  if (isReadOperation(operation) && declared?.writes === false) return true;
  return (path.isTransactional ?? route.mount.engine.isTransactional) === true;
}

/** Only the ticket's ID if the response is not final, or cannot be recorded. */
export function receiptOf({ id, key }: Ticket, result: CoreResponse): Uint8Array {
  if (result.begun || result.afterCommit || result.response?.raw) return id;
  const plaintext = encodeResult(result);
  if (plaintext.length > MAX_RESPONSE_BYTES) return id;
  const receipt = Buffer.allocUnsafe(id.length + OVERHEAD_BYTES + plaintext.length);
  receipt.set(id);
  sealInto(key, plaintext, id, { into: receipt, offset: id.length });
  return receipt;
}

/** @param sealed the receipt after its ID @returns undefined if it does not decrypt */
export function responseIn(
  sealed: Uint8Array,
  { id, key }: Ticket,
  requestId: string,
): CoreResponse | undefined {
  const plaintext = open(key, sealed, id);
  if (!plaintext) return undefined;
  const end = plaintext.indexOf(NEWLINE);
  const result: CoreResponse = { requestId, ...JSON.parse(utf8Text(plaintext.subarray(0, end))) };
  const data = plaintext.subarray(end + 1);
  if (result.response && data.length > 0) {
    if (result.response.bare || result.dataAtTop) result.response.data = JSON.parse(utf8Text(data));
    else result.response.rawData = new RawJson(data);
  }
  return result;
}

/** One line of JSON, then the data, which keeps its exact bytes. */
function encodeResult({
  operation,
  mountType,
  warnings,
  auth,
  wrap,
  lease,
  dataAtTop,
  response,
}: CoreResponse): Uint8Array {
  const { status, bare, headers, secretsSet, leaseDurationSeconds } = response ?? {};
  const line = JSON.stringify({
    operation,
    mountType,
    warnings,
    auth,
    wrap,
    lease,
    dataAtTop: dataAtTop || undefined,
    response: response && { status, bare, headers, secretsSet, leaseDurationSeconds },
  });
  const text = new JsonText().literal(`${line}\n`);
  const data = response?.rawData ?? response?.data;
  return pooledJson(data ? text.value(data) : text);
}
