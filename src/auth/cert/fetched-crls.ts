// Reads fetched CRLs. Large PEM is decoded in slices, because `readPem` would block the thread.
import { decodeBase64 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import {
  isLongDer,
  type RevocationList,
  readRevocationLists,
} from "#lib/crypto/x509/read-revocation-list.ts";
import { type Pause, timeSlices } from "#sdk/framework/time-slices.ts";

const FIELD = "the CRL at url";
const MAX_UNSLICED_MIB = 4;
const SLICE_BYTES = 64 * 1024;
/** The tag of each serial number in DER, which no text contains. */
const DER_INTEGER = 0x02;
/** Small files accept `CRL` too, and skipping such a block would admit revoked certificates. */
const LABELS: readonly string[] = ["X509 CRL", "CRL"];

/**
 * Large PEM is decoded in place, which overwrites `bytes`.
 * @returns none if any is unreadable. @throws VaultError invalid_request above a limit
 */
export async function readFetchedCrls(bytes: Uint8Array): Promise<RevocationList[]> {
  if (isLongDer(bytes)) return readRevocationLists(bytes, FIELD);
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const [budget, pause] = [new DerBudget(), timeSlices()];
  if (text.includes(DER_INTEGER) && (await find(text, "-----BEGIN ", 0, pause)) >= 0)
    throwInvalid(`${FIELD} mixes PEM and binary data; it must be all PEM or all DER`);
  if (bytes.length <= MAX_UNSLICED_MIB * 2 ** 20) return readRevocationLists(bytes, FIELD);
  const lists: RevocationList[] = [];
  for (const label of LABELS) {
    const [header, footer] = [`-----BEGIN ${label}-----`, `-----END ${label}-----`];
    let begin = await find(text, header, 0, pause);
    while (begin >= 0) {
      const end = await find(text, footer, begin + header.length, pause);
      if (end < 0) return [];
      const read = await readBlock(text.subarray(begin + header.length, end), budget, pause);
      if (read.length === 0) return [];
      lists.push(...read);
      begin = await find(text, header, end + footer.length, pause);
    }
  }
  return lists.length > 0 ? lists : rejectEncoding();
}

async function readBlock(base64: Buffer, budget: DerBudget, pause: Pause): Promise<RevocationList[]> {
  const der = await decode(base64, pause);
  // `readRevocationLists` would search anything else for more PEM.
  return der.length > SLICE_BYTES && !isLongDer(der) ? [] : readRevocationLists(der, FIELD, budget);
}

async function find(text: Buffer, marker: string, from: number, pause: Pause): Promise<number> {
  for (let at = from; at < text.length; at += SLICE_BYTES) {
    await pause();
    const found = text.subarray(at, at + SLICE_BYTES + marker.length).indexOf(marker);
    if (found >= 0) return at + found;
  }
  return -1;
}

async function decode(base64: Buffer, pause: Pause): Promise<Uint8Array> {
  const der = new Uint8Array(base64.buffer, base64.byteOffset, base64.length);
  let length = 0;
  let rest = "";
  for (let at = 0; at < base64.length; at += SLICE_BYTES) {
    await pause();
    const text = rest + base64.toString("latin1", at, at + SLICE_BYTES).replaceAll(/\s+/g, "");
    const whole = text.length - (text.length % 4);
    const part = decodeBase64(text.slice(0, whole)) ?? rejectEncoding();
    der.set(part, length);
    length += part.length;
    rest = text.slice(whole);
  }
  return rest === "" ? der.subarray(0, length) : rejectEncoding();
}

function rejectEncoding(): never {
  throwInvalid(`${FIELD} is larger than ${MAX_UNSLICED_MIB} MiB, so it must be DER or plain ASCII PEM`);
}
