// <mount>/roles and <mount>/roles/:role.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { withSent } from "#sdk/framework/setting.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { itemsIn, object } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, longText, onlyFor, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, commaText, integer, seconds, text, unsupported } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { RSA_ALGORITHMS, type RsaAlgorithm } from "../keys/private-key.ts";
import { forgetZeroAddressRole } from "../passwords/password-paths.ts";
import type { SshMount } from "../ssh-mount.ts";
import {
  type CaRole,
  NEW_CA_ROLE,
  type OtpRole,
  optionMap,
  parseKeyLengths,
  type Role,
  storedRoles,
} from "./role.ts";

const rolesPath = definePath<SshMount>()(listFields, {
  pattern: "roles",
  summary: "The names of all roles.",
  operations: { list: reads(listNames, { summary: "List the names of roles." }) },
});

type RoleCall = ReadCall<typeof roleFields>;

const DEFAULT_PORT = 22;
const { algorithm_signer, issuer_ref, not_before_duration } = NEW_CA_ROLE;
const roleFields = {
  role: text("Name of the role."),
  key_type: choice(["ca", "otp"], 'Credential type: "ca" for signed keys, "otp" for one-time passwords.'),
  default_user: text("Default user of certificates and passwords."),
  default_user_template: boolean("default_user contains identity templates."),
  allowed_users: narrowing(commaText('Comma-separated users that may be requested; "*" allows all.')),
  allowed_users_template: boolean("allowed_users contains identity templates."),
  cidr_list: onlyFor(
    ["otp"],
    narrowing(commaText("comma-separated CIDRs of hosts that passwords may be issued for.")),
  ),
  exclude_cidr_list: onlyFor(["otp"], narrowing(commaText("exceptions from cidr_list."))),
  allowed_domains: narrowing(commaText('Domains of host certificates, separated by commas; "*": all.')),
  allowed_domains_template: boolean("allowed_domains contains identity templates."),
  allow_bare_domains: narrowing(boolean("Host certificates may name the domains themselves.")),
  allow_subdomains: narrowing(boolean("Host certificates may name subdomains of the domains.")),
  allow_user_certificates: narrowing(boolean("Sign keys that users log in with.")),
  allow_host_certificates: narrowing(boolean("Sign keys that identify hosts.")),
  allow_user_key_ids: narrowing(boolean("Requests may choose the key ID, which sshd logs.")),
  allow_empty_principals: narrowing(
    boolean("Allow certificates without principals. OpenSSH does not accept them for any user."),
  ),
  allow_commas_in_identity_templates: boolean("Allow comma-separated lists in identity template values."),
  allow_wildcards_in_identity_templates: unsupported(
    "users could widen a role by their choice of name",
    false,
  ),
  key_id_format: longText(
    "Key ID template, with {{token_display_name}}, {{role_name}} and {{public_key_hash}}.",
  ),
  allowed_critical_options: narrowing(
    commaText("Critical options that requests may set, separated by commas; empty: all but the defaults."),
  ),
  allowed_extensions: narrowing(
    commaText('Extensions that requests may set, separated by commas; "*": all.'),
  ),
  default_critical_options: optionMap(
    "Critical options of certificates. A request can replace only those in allowed_critical_options.",
  ),
  default_extensions: optionMap("Extensions to use if the request has none."),
  default_extensions_template: boolean("default_extensions contains identity templates."),
  allowed_user_key_lengths: narrowing(object("Allowed sizes by key type; empty: all keys.")),
  algorithm_signer: choice(
    ["rsa-sha2-256", "rsa-sha2-512", "ssh-rsa"],
    "Signature algorithm for RSA issuers: rsa-sha2-256 (default), rsa-sha2-512 or ssh-rsa (SHA-1).",
  ),
  issuer_ref: text("ID or name of the issuer; default: the mount's default issuer."),
  ttl: seconds("Default TTL of certificates."),
  max_ttl: narrowing(seconds("Maximum TTL of certificates.")),
  not_before_duration: withDefault(
    "30s",
    seconds("Backdate certificates by this duration to allow for clock skew."),
  ),
  port: onlyFor(["otp"], withDefault(22, integer("port of sshd, returned to the client."))),
  // hvac sends these with every role.
  key: apiOnly(text("For the dynamic key type, which Vault removed; has no effect.")),
  key_bits: apiOnly(integer("For the dynamic key type; has no effect.")),
  admin_user: apiOnly(text("For the dynamic key type; has no effect.")),
  install_script: apiOnly(text("For the dynamic key type; has no effect.")),
  key_option_specs: apiOnly(text("For the dynamic key type; has no effect.")),
};

type Values = FieldValues<typeof roleFields>;

function checkedRole(fields: Values): Role {
  switch (fields.key_type?.toLowerCase()) {
    case "otp":
      return otpRole(fields);
    case "ca":
      return caRole(fields);
    case undefined:
    case "":
      return throwInvalid("missing key_type: it must be ca or otp");
    default:
      return throwInvalid("key_type must be ca or otp");
  }
}

function otpRole(fields: Values): OtpRole {
  const { default_user = "", allowed_users = "", cidr_list = "", exclude_cidr_list = "" } = fields;
  if (default_user === "") throwInvalid("missing default_user: a role of key_type otp needs one");
  parseCidrs("cidr_list", itemsIn(cidr_list));
  parseCidrs("exclude_cidr_list", itemsIn(exclude_cidr_list));
  const port = fields.port || DEFAULT_PORT;
  if (port < 1 || port > 65_535) throwInvalid("port must be from 1 to 65535");
  return { key_type: "otp", default_user, allowed_users, cidr_list, exclude_cidr_list, port };
}

function caRole(fields: Values): CaRole {
  const { ttl = 0, max_ttl = 0 } = fields;
  if (!fields.allow_user_certificates && !fields.allow_host_certificates)
    throwInvalid("Either 'allow_user_certificates' or 'allow_host_certificates' must be set to 'true'");
  if (ttl > max_ttl && max_ttl !== 0) throwInvalid("ttl must not be longer than max_ttl");
  const given = {
    ...fields,
    allowed_user_key_lengths: parseKeyLengths(fields.allowed_user_key_lengths ?? {}),
    algorithm_signer: algorithmOf(fields.algorithm_signer),
    issuer_ref: fields.issuer_ref || issuer_ref,
  };
  return { key_type: "ca", ...withSent(NEW_CA_ROLE, given) };
}

function algorithmOf(name = ""): CaRole["algorithm_signer"] {
  if (name === "" || name === "default") return "default";
  if (Object.hasOwn(RSA_ALGORITHMS, name)) return name as RsaAlgorithm;
  return throwInvalid("algorithm_signer must be default, rsa-sha2-256, rsa-sha2-512 or ssh-rsa");
}

const rolePath = definePath<SshMount>()(roleFields, {
  pattern: "roles/:role",
  takesBounds: true,
  summary: "A role for signing keys or issuing one-time passwords.",
  defaults: { algorithm_signer, issuer_ref, not_before_duration },
  exists: (_mount, { cachedStorage, fields }) => storedRoles.has(cachedStorage, fields.role ?? ""),
  createsWithUpdate: true,
  operations: {
    read: reads(showRole, { summary: "Show a role." }),
    update: writes(makeRole, { summary: "Create or replace a role." }),
    delete: writes(removeRole, { summary: "Delete a role." }),
  },
});

export const rolePaths = [rolesPath, rolePath];

async function listNames(
  _mount: SshMount,
  { cachedStorage, fields }: ReadCall<typeof listFields>,
): Promise<Response> {
  const keys = await storedRoles.list(cachedStorage, fields);
  const details = new ListDetails();
  await mapInSlices(keys, (name) => {
    const role = storedRoles.find(cachedStorage, name);
    const issuer = role?.key_type === "ca" && { issuer_ref: role.issuer_ref };
    if (role) details.add(name, { key_type: role.key_type, ...issuer });
  });
  return details.response(keys);
}

function showRole(_mount: SshMount, { cachedStorage, fields }: RoleCall): Response | undefined {
  const role = storedRoles.find(cachedStorage, fields.role ?? "");
  if (role?.key_type !== "ca") return role && { data: { ...role } };
  const { requiresValues: _, ...settings } = role;
  return { data: settings };
}

function makeRole(
  _mount: SshMount,
  { cachedStorage, fields, request }: WriteCall<typeof roleFields>,
): undefined {
  const name = fields.role ?? "";
  const before = request.recovery ? undefined : storedRoles.find(cachedStorage, name);
  storedRoles.write(cachedStorage, name, withImportedRules(checkedRole(fields), before, fields));
}

/** An imported role keeps Vault's handling of templates, which Vault's clients cannot ask for. */
function withImportedRules(role: Role, before: Role | undefined, fields: Values): Role {
  if (role.key_type !== "ca" || before?.key_type !== "ca" || !before.requiresValues) return role;
  const { allow_commas_in_identity_templates = before.allow_commas_in_identity_templates } = fields;
  return { ...role, requiresValues: true, allow_commas_in_identity_templates };
}

function removeRole(_mount: SshMount, { cachedStorage, fields }: WriteCall<typeof roleFields>): undefined {
  forgetZeroAddressRole(cachedStorage, fields.role ?? "");
  storedRoles.delete(cachedStorage, fields.role ?? "");
}
