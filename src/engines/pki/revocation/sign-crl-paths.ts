// sign-revocation-list and resign-crls: CRLs with content from the request.
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { pemOf } from "#lib/base/pem.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import { extension } from "#lib/crypto/x509/extensions.ts";
import { readRevocationLists } from "#lib/crypto/x509/read-revocation-list.ts";
import { signRevocationList, writeRevokedEntry } from "#lib/crypto/x509/sign-revocation-list.ts";
import { isSignedBy } from "#lib/crypto/x509/signer.ts";
import { mapInSlices, timeSlices } from "#sdk/framework/time-slices.ts";
import { pemList } from "#sdk/logical/fields/collections.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { choice, pemBlocks } from "#sdk/logical/fields/form.ts";
import { integer, jsonOf, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { plainSerial, serialBytes } from "../certificates/stored-certificates.ts";
import { revocationAuthorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, requireIssuer } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { durationMs } from "./crl-config.ts";

const commonFields = {
  issuer_ref: text('ID or name of the signing issuer, or "default".'),
  crl_number: integer("CRL number."),
  delta_crl_base_number: integer(
    "Number of the complete CRL that this delta CRL extends; -1 for a complete CRL.",
  ),
  next_update: text("CRL validity period; default 72h."),
  format: choice(["pem", "der"], "pem (default), or der in base64."),
};
const signFields = {
  ...commonFields,
  revoked_certs: objects("Entries with serial_number, revocation_time and extensions."),
  extensions: objects("Extensions with id, critical, and value in base64."),
};
const resignFields = {
  ...commonFields,
  crls: pemBlocks(pemList("CRLs signed with this issuer's key, in PEM.")),
};

export const signListPaths = [
  definePath<PkiMount>()(signFields, {
    pattern: "issuer/:issuer_ref/sign-revocation-list",
    summary: "Sign a CRL with custom entries.",
    operations: { update: reads(signList) },
  }),
  definePath<PkiMount>()(resignFields, {
    pattern: "issuer/:issuer_ref/resign-crls",
    summary: "Combine and re-sign CRLs of one issuer.",
    operations: {
      update: reads(resignLists, {
        summary: "Combine CRLs that other mounts built with the same key.",
      }),
    },
  }),
];

function objects(description: string): Field<readonly JsonObject[]> {
  return {
    type: "array",
    description,
    expected: "a list of objects",
    parse(parameter) {
      const value = jsonOf(parameter);
      if (value === null) return [];
      const isObject = (item: JsonValue) => typeof item === "object" && item !== null && !Array.isArray(item);
      return Array.isArray(value) && value.every(isObject) ? (value as readonly JsonObject[]) : undefined;
    },
  };
}

async function sign(
  mount: PkiMount,
  { cachedStorage, fields }: ReadCall<typeof commonFields>,
  content: { readonly entries: Uint8Array; readonly extensions?: readonly Uint8Array[] },
): Promise<Response> {
  const {
    crl_number: number = 0,
    delta_crl_base_number: base = -1,
    next_update: next = "72h",
    format = "pem",
  } = fields;
  if (number < 0) throwInvalid("crl_number must not be negative");
  if (base < -1) throwInvalid("delta_crl_base_number must be -1 or greater");
  if (format !== "pem" && format !== "der") throwInvalid("format must be pem or der");
  const lifeMs = durationMs("next_update", next);
  if (lifeMs === 0) throwInvalid("next_update must be longer than 0");
  const issuer = requireIssuer(cachedStorage, fields.issuer_ref ?? "", "crl-signing");
  const { name, keyId, signer } = revocationAuthorityOf(mount, cachedStorage, issuer);
  const thisUpdateMs = mount.wallMs();
  const der = await signRevocationList(
    {
      ...content,
      issuer: name,
      issuerKeyId: keyId,
      thisUpdateMs,
      nextUpdateMs: thisUpdateMs + lifeMs,
      number,
      baseNumber: base < 0 ? undefined : base,
    },
    signer,
  );
  return { data: { crl: format === "der" ? encodeBase64(der) : `${pemOf("X509 CRL", der)}\n` } };
}

/** For the IDs and values of all extensions: the CRL is signed and encoded in one step. */
const MAX_EXTENSIONS_MIB = 4;

function requireExtensionsSize(revoked: readonly JsonObject[], extensions: readonly JsonObject[]): void {
  const size = [...extensions, ...revoked.flatMap(extensionsIn)].reduce(
    (sum, given) => sum + String(given?.id).length + String(given?.value).length,
    0,
  );
  if (size > MAX_EXTENSIONS_MIB * 2 ** 20)
    throwInvalid(`extensions: exceeds the limit of ${MAX_EXTENSIONS_MIB} MiB per request`);
}

function extensionsIn(entry: JsonObject): readonly JsonObject[] {
  return Array.isArray(entry.extensions) ? (entry.extensions as readonly JsonObject[]) : [];
}

function signList(mount: PkiMount, call: ReadCall<typeof signFields>): Promise<Response> {
  const { revoked_certs: revoked = [], extensions = [] } = call.fields;
  requireExtensionsSize(revoked, extensions);
  const entries = revoked.map((entry, at) => entryOf(entry, `revoked_certs: entry ${at + 1}`));
  if (new Set(entries.map(({ serial }) => serial)).size < entries.length)
    throwInvalid("revoked_certs has a serial number twice");
  return sign(mount, call, {
    entries: Buffer.concat(entries.map(({ der }) => der)),
    extensions: extensionsOf(extensions, "extensions"),
  });
}

function entryOf(entry: JsonObject, place: string): { serial: string; der: Uint8Array } {
  const serial =
    plainSerial(String(entry.serial_number ?? "")) ??
    throwInvalid(`${place} needs a serial_number in hexadecimal`);
  const time = entry.revocation_time;
  const revokedAtMs = typeof time === "number" ? time * 1000 : parseRfc3339(String(time ?? ""));
  if (revokedAtMs === undefined || !isYear(revokedAtMs))
    throwInvalid(`${place} needs a revocation_time like 2030-12-31T23:59:59Z, or in seconds`);
  const extensions = extensionsOf(extensionsIn(entry), place);
  return {
    serial,
    der: writeRevokedEntry({ serialNumber: serialBytes(serial), revokedAtMs, extensions }),
  };
}

/** Whether certificates can hold the time. */
function isYear(ms: number): boolean {
  return ms >= 0 && ms < Date.UTC(10_000, 0);
}

function extensionsOf(values: readonly JsonObject[], place: string): Uint8Array[] {
  return values.map((given) => {
    const { id, critical, value } = given ?? {};
    const bytes = typeof value === "string" ? decodeBase64(value) : undefined;
    if (!bytes || !/^[0-2](?:\.\d{1,39}){1,64}$/.test(String(id)))
      return throwInvalid(`${place}: an extension needs an id like 2.5.29.21, and a value in base64`);
    return extension(String(id), bytes, critical === true);
  });
}

/** The combined CRL is signed and encoded in one step. */
const MAX_RESIGNED_MIB = 8;

async function resignLists(mount: PkiMount, call: ReadCall<typeof resignFields>): Promise<Response> {
  const { crls = [] } = call.fields;
  if (crls.length === 0) throwInvalid("crls must contain CRLs in PEM");
  if (crls.reduce((sum, pem) => sum + pem.length, 0) > MAX_RESIGNED_MIB * 2 ** 20)
    throwInvalid(`crls: exceeds the limit of ${MAX_RESIGNED_MIB} MiB per request`);
  const issuer = requireIssuer(call.cachedStorage, call.fields.issuer_ref ?? "", "crl-signing");
  const key = AsymmetricKey.ofCertificate(certificateOf(issuer).native);
  const entries = new Map<string, Uint8Array>();
  const budget = new DerBudget();
  const lists = await mapInSlices(crls, (pem, at) => {
    const read = readRevocationLists(pem, "crls", budget);
    return read.length > 0 ? read : throwInvalid(`crls: list ${at + 1} cannot be read`);
  });
  const pause = timeSlices();
  for (const [at, list] of lists.flat().entries()) {
    await pause();
    if (!isSignedBy(list.signature, key))
      throwInvalid(`crls: list ${at + 1} was not signed by this issuer's key`);
    for (const { serialNumber, der } of list.entries()) {
      if (!entries.has(serialNumber)) entries.set(serialNumber, der);
      await pause();
    }
  }
  return await sign(mount, call, { entries: Buffer.concat([...entries.values()]) });
}
