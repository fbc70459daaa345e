// The names that a certificate gets from parameters or a CSR, checked against the role.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { NO_NAMES, type SubjectNames } from "#lib/crypto/x509/general-names.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import { valuesOf } from "#lib/crypto/x509/name.ts";
import type { CertificateRequest } from "#lib/crypto/x509/request.ts";
import { nameList, textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { asciiHostName } from "./host-names.ts";
import { faultOfCommonName, faultOfName, type NameRules, rejectByRule } from "./name-rules.ts";
import {
  parseOtherNames,
  requireAddresses,
  requireOtherNames,
  requireStrings,
  requireUris,
} from "./special-names.ts";

export const nameFields = {
  common_name: text("Common name of the subject. Also added as a SAN, unless exclude_cn_from_sans is set."),
  alt_names: nameList("Additional DNS and email subject alternative names (SANs)."),
  ip_sans: textList("IP addresses that the certificate is valid for."),
  uri_sans: textList("URIs that the certificate is valid for, such as a SPIFFE ID."),
  other_sans: textList("Other SANs, like 1.3.6.1.4.1.311.20.2.3;UTF8:ann@example.org."),
  exclude_cn_from_sans: boolean("Do not add the common name to the SANs."),
  serial_number: text("Attribute serialNumber of the subject; not the serial number of the certificate."),
};
export const userIdField = { user_ids: textList("User IDs of the subject.") };

export type NameValues = FieldValues<typeof nameFields & typeof userIdField>;

export interface NameRequest extends NameRules {
  readonly fields: NameValues;
  readonly csr?: CertificateRequest | undefined;
}

export interface RequestedNames {
  readonly commonName: string;
  readonly serialNumber: string;
  readonly userIds: readonly string[];
  readonly names: SubjectNames;
}

/** @throws VaultError invalid_request, naming what is not allowed and the rule */
export function requestedNames(request: NameRequest): RequestedNames {
  const { role, fields, csr } = request;
  const commonName = commonNameFor(request);
  const { alt_names, ip_sans, uri_sans, other_sans, user_ids } = fields;
  const ofCsrOrFields = csr && role.use_csr_sans ? listsOf(csr.names) : [alt_names, ip_sans, uri_sans];
  requireFewNames([...ofCsrOrFields, other_sans, user_ids]);
  const given = csr && role.use_csr_sans ? csr.names : namesOfFields(fields);
  const own = fields.exclude_cn_from_sans ? NO_NAMES : namesOf("common_name", [commonName], false);
  const names: SubjectNames = {
    ...given,
    dns: unique([...own.dns, ...given.dns]),
    emails: unique([...own.emails, ...given.emails]),
    others:
      csr && role.use_csr_sans
        ? [...parseOtherNames("other_sans", fields.other_sans ?? []), ...given.others]
        : given.others,
  };
  requireCommonName(request, commonName);
  for (const name of names.dns) requireName(request, "subject alternate name", name);
  for (const name of names.emails) requireName(request, "email address", name);
  requireAddresses(request, names.addresses);
  requireUris(request, names.uris);
  requireOtherNames(request, names.others);
  const ofCsr = role.serial_number_source === "json" ? [] : (csr?.subjectAttributes ?? []);
  const serialNumber = fields.serial_number || valuesOf(ofCsr, "serial_number")[0] || "";
  if (serialNumber !== "") requireStrings(request, "allowed_serial_numbers", [serialNumber]);
  const userIds = fields.user_ids?.length
    ? fields.user_ids
    : valuesOf(csr?.subjectAttributes ?? [], "user_ids");
  requireStrings(request, "allowed_user_ids", userIds);
  return { commonName, serialNumber, userIds, names };
}

function listsOf({ dns, emails, addresses, uris, others }: SubjectNames): (readonly unknown[])[] {
  return [dns, emails, addresses, uris, others];
}

/** Far more than TLS clients accept in a handshake. */
const MAX_NAMES = 5000;
const MAX_NAMES_MIB = 1;

/** @throws VaultError invalid_request */
export function requireFewNames(lists: readonly (readonly unknown[] | undefined)[]): void {
  const count = lists.reduce((sum, list) => sum + (list?.length ?? 0), 0);
  if (count > MAX_NAMES)
    throwInvalid(
      `${count} subject alternative names and user IDs exceed the limit of ${MAX_NAMES} per certificate`,
    );
  const length = lists
    .flat()
    .reduce<number>((sum, name) => sum + (typeof name === "string" ? name.length : 0), 0);
  if (length > MAX_NAMES_MIB << 20)
    throwInvalid(`the subject alternative names and user IDs exceed the limit of ${MAX_NAMES_MIB} MiB`);
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)];
}

function commonNameFor({ role, fields, csr }: NameRequest): string {
  const requested =
    csr && role.use_csr_common_name ? valuesOf(csr.subjectAttributes, "common_name").at(-1) : "";
  const name = requested || fields.common_name || "";
  if (name === "" && role.require_cn)
    throwInvalid("the common_name field is required, unless the role has require_cn = false");
  return name;
}

function namesOfFields(fields: NameValues): SubjectNames {
  const addresses = (fields.ip_sans ?? []).map(
    (address) =>
      addressBytes(address) ?? throwInvalid("ip_sans must contain addresses like 192.0.2.1 or 2001:db8::1"),
  );
  return {
    ...namesOf("alt_names", fields.alt_names ?? [], true),
    addresses,
    uris: fields.uri_sans ?? [],
    others: parseOtherNames("other_sans", fields.other_sans ?? []),
  };
}

/** @param isStrict reject names that are neither hosts nor email addresses, instead of omitting them */
function namesOf(field: string, names: readonly string[], isStrict: boolean): SubjectNames {
  const emails = names.filter((name) => name.includes("@"));
  const hosts = names.filter((name) => name !== "" && !name.includes("@"));
  const dns = hosts.flatMap((name) => {
    const host = asciiHostName(name);
    return host ?? (isStrict ? throwInvalid(`${field} must contain host names and email addresses`) : []);
  });
  return { ...NO_NAMES, dns, emails };
}

function requireName(request: NameRequest, what: string, name: string): void {
  const fault = faultOfName(request, name);
  if (fault !== undefined) rejectByRule(request, `${what} ${printable(name)}`, fault);
}

function requireCommonName(request: NameRequest, name: string): void {
  const { cn_validations: validations } = request.role;
  if (name === "" || validations.includes("disabled")) return;
  const ascii = name.includes("@") ? name : (asciiHostName(name) ?? name);
  const type = name.includes("@") ? "email" : "hostname";
  const fault =
    faultOfCommonName(request, ascii) ??
    (validations.includes(type) ? undefined : `cn_validations = [${validations.join(", ")}]`);
  if (fault !== undefined) rejectByRule(request, `common name ${printable(name)}`, fault);
}

/** Host names are not secret; anything else might be a secret that was pasted by mistake. */
function printable(name: string): string {
  return /^[\w*@.+-]{1,253}$/.test(name)
    ? name
    : "(not shown, because it contains characters that are invalid in host names)";
}
