import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { nameText, readName } from "#lib/crypto/x509/name.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { listFields, namesPath, warnIfPageIsFull } from "#sdk/framework/list-names.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ListedItem, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";
import { findRevocation } from "../revocation/revoked.ts";
import {
  findCertificate,
  listCertificates,
  listExpiring,
  plainSerial,
  requesterOf,
  serialOfKey,
  serialWithColons,
} from "./stored-certificates.ts";

const MONTH_SECONDS = 30 * 86_400;
const USUAL_PAGE = 1000;

const expiryFields = {
  within: seconds("Return certificates that expire within this time; default 30 days."),
  after: text("Return certificates after this serial number, the last one of the previous page."),
  limit: integer(`Maximum number; default ${USUAL_PAGE}.`),
};

const certificatesPath = namesPath<PkiMount>({
  pattern: "certs",
  summary: "Serial numbers of all certificates.",
  list: async ({ storage, fields }) => (await listCertificates(storage, pageFrom(fields))).map(serialOfKey),
});

const itemPaths = ({ key, mount }: ListedItem): string[] =>
  [key, key.replaceAll(":", "-")].map((serial) => `${mount}cert/${serial}`);

const detailedPath = definePath<PkiMount>()(listFields, {
  pattern: "certs/detailed",
  itemPaths,
  summary: "All certificates with their names and times.",
  operations: { list: reads(listDetailed) },
});

const expiringPath = definePath<PkiMount>()(expiryFields, {
  pattern: "certs/expiring",
  summary: "List certificates that expire soon and who requested them, soonest first.",
  itemPaths,
  operations: { list: reads(showExpiring) },
});

export const listPaths = [certificatesPath, detailedPath, expiringPath];

/** Names are stored with hyphens, but clients see colons. */
export function pageFrom({ after, limit }: ListOptions): ListOptions {
  return { after: after?.replaceAll(":", "-"), limit };
}

async function listDetailed(
  _mount: PkiMount,
  { storage, fields }: ReadCall<typeof listFields>,
): Promise<Response> {
  const names = await listCertificates(storage, pageFrom(fields));
  const details = new ListDetails();
  const keys = await mapInSlices(names, (name) => {
    const key = serialOfKey(name);
    const stored = findCertificate(storage, plainSerial(name) ?? "");
    const info = stored && describe(stored.der);
    if (info) details.add(key, info);
    return key;
  });
  return details.response(keys);
}

function describe(der: Uint8Array): JsonObject | undefined {
  const certificate = readCertificate(der);
  if (!certificate) return undefined;
  const shape = shapeOf(AsymmetricKey.ofCertificate(certificate.native));
  return {
    common_name: certificate.commonName,
    issuer: nameText(readName(sequence(certificate.issuer))),
    key_type: shape?.type ?? "unknown",
    key_bits: shape?.bits ?? 0,
    not_before: formatRfc3339(certificate.notBeforeMs),
    not_after: formatRfc3339(certificate.notAfterMs),
    dns_names: certificate.dnsNames,
  };
}

async function showExpiring(mount: PkiMount, call: ReadCall<typeof expiryFields>): Promise<Response> {
  const { storage, fields } = call;
  const { within = MONTH_SECONDS, limit = 0, after = "" } = fields;
  const fromMs = mount.wallMs();
  const last = after === "" ? undefined : plainSerial(after);
  const lastEnd = last === undefined ? undefined : readCertificate(findCertificate(storage, last)?.der ?? "");
  const most = limit > 0 ? limit : USUAL_PAGE;
  const ending = await listExpiring(storage, {
    fromMs: lastEnd?.notAfterMs ?? fromMs,
    untilMs: fromMs + within * 1000,
    limit: most,
    ...(last !== undefined && { afterSerial: last }),
  });
  const details = new ListDetails();
  const keys = await mapInSlices(ending, (one) => {
    const key = serialWithColons(one.serial);
    details.add(key, {
      ...requesterOf(storage, one),
      not_after: formatRfc3339(one.notAfterMs),
      is_revoked: findRevocation(storage, one.serial) !== undefined,
    });
    return key;
  });
  warnIfPageIsFull(call, keys, { requested: limit, most });
  return details.response(keys);
}
