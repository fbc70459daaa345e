import { throwInvalid } from "#lib/base/vault-error.ts";
import { ATTRIBUTES, type NameAttribute, writeName } from "#lib/crypto/x509/name.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { RequestedNames } from "../names/requested-names.ts";
import type { Role } from "../roles/role.ts";

export const subjectFields = {
  country: textList("Country of the subject: two letters."),
  organization: textList("Organization of the subject."),
  ou: textList("Organizational unit of the subject."),
  locality: textList("Locality of the subject."),
  province: textList("Province of the subject."),
  street_address: textList("Street address of the subject."),
  postal_code: textList("Postal code of the subject."),
};
const MAX_VALUES = 10_000;
const MAX_MIB = 1;
const FIXED = Object.keys(subjectFields) as (keyof typeof subjectFields)[];

/** DER of the name. */
export function subjectOf(role: Role, { commonName, serialNumber, userIds }: RequestedNames): Uint8Array {
  const attributes: NameAttribute[] = FIXED.flatMap((name) =>
    [...new Set(role[name])].map((value) => ({ type: ATTRIBUTES[name], value })),
  );
  for (const value of userIds) attributes.push({ type: ATTRIBUTES.user_ids, value });
  if (commonName !== "") attributes.push({ type: ATTRIBUTES.common_name, value: commonName });
  if (serialNumber !== "") attributes.push({ type: ATTRIBUTES.serial_number, value: serialNumber });
  if (attributes.length > MAX_VALUES) throwInvalid(`the subject exceeds the limit of ${MAX_VALUES} values`);
  const length = attributes.reduce((sum, { value }) => sum + value.length, 0);
  if (length > MAX_MIB * 2 ** 20) throwInvalid(`the subject exceeds the limit of ${MAX_MIB} MiB`);
  return writeName(attributes);
}
