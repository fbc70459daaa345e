// <mount>/roles and <mount>/roles/:name.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { ignored, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { findIssuer } from "../issuers/stored-issuers.ts";
import { newKeyShape, signatureBits } from "../keys/key-shape.ts";
import { parseOtherNames } from "../names/special-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import { requireKnownUsages, usagesOfRole } from "./key-usages.ts";
import { DEFAULT_ROLE, importedRoles, policiesOf, type Role, roleSettings, storedRoles } from "./role.ts";

const rolesPath = namesPath<PkiMount>({
  pattern: "roles",
  summary: "The names of all roles.",
  list: ({ cachedStorage, fields }) => storedRoles.list(cachedStorage, fields),
});

type RoleCall = ReadCall<typeof roleFields>;
type RoleWrite = WriteCall<typeof roleFields>;

const roleFields = {
  name: text("Name of the role."),
  backend: apiOnly(text("Not used.")),
  // Reads return it, as in Vault, so a role that was read can be written back.
  allow_token_displayname: ignored("A setting of early Vault versions"),
  ...roleSettings,
};

const NOT_BEFORE_BOUNDS = ["permit", "duration", "forbid"];
const NOT_AFTER_BOUNDS = ["permit", "ttl-limited", "forbid"];
const SERIAL_NUMBER_SOURCES = ["json-csr", "json"];
const CN_VALIDATIONS = ["email", "hostname"];

const rolePath = definePath<PkiMount>()(roleFields, {
  pattern: "roles/:name",
  takesBounds: true,
  summary: "A role for issuing certificates.",
  defaults: { ...DEFAULT_ROLE },
  exists: (_mount, { cachedStorage, fields }) => storedRoles.has(cachedStorage, fields.name ?? ""),
  createsWithUpdate: true,
  operations: {
    read: reads(showRole, { summary: "Show a role." }),
    update: writes((_mount, call) => storeRole(call, { ...DEFAULT_ROLE, ...keptRestrictions(call) }), {
      summary: "Create or replace a role.",
    }),
    patch: writes(changeRole, { summary: "Change some settings of a role." }),
    delete: writes(deleteRole, { summary: "Delete a role. Its certificates stay valid." }),
  },
});

export const rolePaths = [rolesPath, rolePath];

function shown(role: Role): JsonObject {
  return { ...role, allow_token_displayname: false };
}

function showRole(_mount: PkiMount, { cachedStorage, fields }: RoleCall): Response | undefined {
  const role = storedRoles.find(cachedStorage, fields.name ?? "");
  return role && { data: shown(role) };
}

/** An import sets `require_csr` to match Vault, whose clients cannot send it when they replace the role. */
function keptRestrictions({ cachedStorage, fields, request, warn }: RoleWrite): Partial<Role> {
  const { name = "", key_type: keyType, require_csr: given } = fields;
  if (request.recovery || keyType !== "any" || given !== undefined) return {};
  if (!importedRoles.has(cachedStorage, name) || !storedRoles.find(cachedStorage, name)?.require_csr)
    return {};
  warn("The role keeps require_csr=true: send require_csr to change it");
  return { require_csr: true };
}

function deleteRole(_mount: PkiMount, { cachedStorage, fields: { name = "" } }: RoleWrite): undefined {
  storedRoles.delete(cachedStorage, name);
  if (importedRoles.has(cachedStorage, name)) importedRoles.delete(cachedStorage, name);
}

function changeRole(_mount: PkiMount, call: RoleWrite): Response {
  const before = storedRoles.find(call.cachedStorage, call.fields.name ?? "");
  if (!before) throw new VaultError("not_found", "there is no such role");
  return storeRole(call, before);
}

function storeRole({ cachedStorage, fields, request, warn }: RoleWrite, before: Role): Response {
  const role = checkedRole(before, fields);
  if (!isRestoring(request)) requireKnownUsages(role, usagesOfRole(role).extendedUsages);
  if ((fields.no_store ?? before.no_store) && (fields.generate_lease ?? before.generate_lease))
    throwInvalid("no_store and generate_lease are mutually exclusive: set only one of them");
  if (!findIssuer(cachedStorage, role.issuer_ref)) {
    warn(
      role.issuer_ref === "default"
        ? "The role uses the default issuer, but there is none yet: see config/issuers"
        : "issuer_ref names no issuer of this mount yet",
    );
  }
  storedRoles.write(cachedStorage, fields.name ?? "", role);
  return { data: shown(role) };
}

/** @param before the role that the request changes. */
function checkedRole(before: Role, fields: FieldValues<typeof roleFields>): Role {
  const { name: _name, backend: _backend, allow_token_displayname: _ignored, ...given } = fields;
  const changed: Role = { ...before, ...given };
  const hasNewKeyType = fields.key_type !== undefined && fields.key_bits === undefined;
  const role = withRightKey({
    ...changed,
    // The old size does not apply to a new key type.
    key_bits: hasNewKeyType ? 0 : changed.key_bits,
    issuer_ref: changed.issuer_ref || "default",
    serial_number_source: changed.serial_number_source || "json-csr",
    not_before_bound: changed.not_before_bound || "duration",
    not_after_bound: changed.not_after_bound || "permit",
    generate_lease: changed.generate_lease && !changed.no_store,
    cn_validations: validationsOf(changed.cn_validations),
    allowed_ip_sans_cidr: parseCidrs("allowed_ip_sans_cidr", changed.allowed_ip_sans_cidr),
  });
  if (role.max_ttl > 0 && role.ttl > role.max_ttl)
    throwInvalid('"ttl" value must be less than "max_ttl" value');
  usagesOfRole(role);
  policiesOf(role.policy_identifiers);
  if (!SERIAL_NUMBER_SOURCES.includes(role.serial_number_source))
    throwInvalid("serial_number_source must be json-csr or json");
  if (role.allowed_other_sans.join() !== "*") parseOtherNames("allowed_other_sans", role.allowed_other_sans);
  requireTimes(role);
  return role;
}

function withRightKey(role: Role): Role {
  signatureBits(role.signature_bits);
  if (role.key_type === "any") return role;
  const { type, bits } = newKeyShape(role.key_type, role.key_bits);
  return { ...role, key_type: type, key_bits: type === "ed25519" ? 0 : bits };
}

function validationsOf(names: readonly string[]): readonly string[] {
  if (names.length === 0) return CN_VALIDATIONS;
  const plain = [...new Set(names.map((name) => name.toLowerCase()))];
  if (plain.join() === "disabled" || plain.every((name) => CN_VALIDATIONS.includes(name))) return plain;
  return throwInvalid("cn_validations must contain email, hostname or both, or only disabled");
}

function requireTimes({ not_before, not_after, not_before_bound, not_after_bound }: Role): void {
  for (const [name, value] of Object.entries({ not_before, not_after })) {
    if (value !== "" && parseRfc3339(value) === undefined)
      throwInvalid(`${name} must be a time like 2030-12-31T23:59:59Z`);
  }
  if (!NOT_BEFORE_BOUNDS.includes(not_before_bound))
    throwInvalid("not_before_bound must be permit, duration or forbid");
  if (!NOT_AFTER_BOUNDS.includes(not_after_bound) && parseRfc3339(not_after_bound) === undefined)
    throwInvalid("not_after_bound must be permit, ttl-limited, forbid, or a time like 2030-12-31T23:59:59Z");
}
