// auth/<mount>/crls: the CRLs that every login is checked against.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, ZERO_TIME } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { readRevocationLists } from "#lib/crypto/x509/read-revocation-list.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Cert } from "./cert.ts";
import {
  deleteList,
  fetchList,
  LISTS,
  type ListSource,
  listRecord,
  saveList,
  serialNumbersOf,
  splitLists,
} from "./revocation-lists.ts";

/** A longer CRL is stored whole, but returning it would block the thread. */
const MAX_SHOWN = 100_000;
/** Enough for that many serial numbers of 20 bytes, the most that RFC 5280 allows. */
const MAX_SHOWN_DIGITS = 5_000_000;

const nameFields = { name: text("Name of the CRL. Case-insensitive.") };
const listFields = {
  ...nameFields,
  crl: longText("CRLs as PEM, or as base64-encoded DER. Their expiration is ignored; delete them by name."),
  url: text("URL of the CRL. It is fetched immediately and then every hour."),
};

/** The fields of writes that replace a list. Only they are cleanup: new names could fill the disk. */
const replacements = new WeakSet<object>();

export const revocationListsPath = definePath<Cert>()({
  pattern: "crls",
  summary: "Names of all CRLs.",
  operations: {
    list: reads(
      async (_cert, { cachedStorage, request }) => ({
        data: { keys: await cachedStorage.list(LISTS, requestedPage(request)) },
      }),
      {
        summary: "List the CRLs.",
      },
    ),
  },
});

export const revocationListPath = definePath<Cert>()(listFields, {
  pattern: "crls/:name",
  changesAccess: true,
  caseless: ["name"],
  summary: "Manage a certificate revocation list (CRL).",
  operations: {
    read: reads(showList, { summary: "Read the serial numbers in a CRL." }),
    update: writes(changeList, {
      summary: "Upload a CRL or set its URL. Replaces an existing CRL.",
      freesSpace: (fields) => replacements.has(fields),
    }),
    delete: writes(removeList, { summary: "Delete a CRL. Its certificates can log in again." }),
  },
});

async function showList(_cert: Cert, call: ReadCall<typeof nameFields>): Promise<Response> {
  const { storage, cachedStorage, fields, warn } = call;
  const { name = "" } = fields;
  const list = cachedStorage.read(listRecord, LISTS + name) ?? rejectUnknown();
  const serials: Record<string, JsonObject> = {};
  const pause = timeSlices();
  let [count, digits] = [0, 0];
  for (const serial of serialNumbersOf(storage, name, list)) {
    if (count === MAX_SHOWN || digits > MAX_SHOWN_DIGITS) {
      warn(`only ${count} of the list's serial numbers are shown`);
      break;
    }
    const decimal = String(BigInt(`0x${serial}`));
    serials[decimal] = {};
    count++;
    digits += decimal.length;
    await pause();
  }
  return { data: { cdp: list.source ? describeSource(list.source) : null, serials } };
}

function describeSource({ url, validUntilMs }: ListSource) {
  return { url, valid_until: validUntilMs === 0 ? ZERO_TIME : formatRfc3339(validUntilMs) };
}

async function changeList(cert: Cert, call: WriteCall<typeof listFields>): Promise<undefined> {
  const { name = "", crl, url } = call.fields;
  if (crl === undefined && url === undefined) throwInvalid("one of 'crl' or 'url' must be provided");
  if (crl !== undefined && url) throwInvalid("only one of 'crl' and 'url' may be provided");
  if (call.cachedStorage.has(LISTS + name)) replacements.add(call.fields);
  if (crl === undefined) {
    if (!url) throwInvalid("empty CRL url");
    if (!isWebAddress(url)) throwInvalid("invalid CRL url: expected http or https");
    await saveList(cert, call, name, await fetchList(cert, call, url));
    return;
  }
  const split = await splitLists(readRevocationLists(crl, "crl"));
  if (!split) throwInvalid("failed to parse CRL: expected complete lists in PEM, or one in base64");
  await saveList(cert, call, name, { split });
}

async function removeList(_cert: Cert, call: WriteCall<typeof nameFields>): Promise<undefined> {
  const { name = "" } = call.fields;
  if (!call.cachedStorage.has(LISTS + name)) rejectUnknown();
  await deleteList(call, name);
}

function rejectUnknown(): never {
  throwInvalid("no such CRL");
}
