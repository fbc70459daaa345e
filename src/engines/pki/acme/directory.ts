// The four ACME directories: for the mount, a role, an issuer, or a role and an issuer.
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { clusterOf } from "../issuers/authority-urls.ts";
import { findIssuer, type Issuer } from "../issuers/stored-issuers.ts";
import { FREE_ROLE, type Role, storedRoles } from "../roles/role.ts";
import { type AcmeConfig, acmeConfigOf } from "./acme-config.ts";
import { AcmeProblem } from "./problem.ts";

export const PREFIXES = [
  "acme",
  "roles/:role/acme",
  "issuer/:issuer_ref/acme",
  "issuer/:issuer_ref/roles/:role/acme",
] as const;

const NAMES = {
  role: text("Name of the role."),
  issuer_ref: text("Issuer ID or name."),
};

/** Only the path selects a directory: a body parameter could select another role. */
export function directoryFields(prefix: string): typeof NAMES {
  const inPath = Object.entries(NAMES).filter(([name]) => prefix.includes(`:${name}`));
  return Object.fromEntries(inPath) as typeof NAMES;
}

export interface DirectoryNames {
  readonly role?: string;
  readonly issuer_ref?: string;
}

export interface Directory {
  readonly config: AcmeConfig;
  /** Below the mount, such as `roles/web/acme`. Accounts belong to it. */
  readonly name: string;
  /** Without a trailing slash. */
  readonly url: string;
  readonly role: Role;
  /** "": none. */
  readonly roleName: string;
  readonly issuer: Issuer;
}

export function directoryName({ issuer_ref: issuer, role }: DirectoryNames): string {
  return `${issuer === undefined ? "" : `issuer/${issuer}/`}${role === undefined ? "" : `roles/${role}/`}acme`;
}

/** @throws AcmeProblem when there is no such directory */
export function directoryOf(cachedStorage: ReadStorageView, names: DirectoryNames): Directory {
  const config = acmeConfigOf(cachedStorage);
  const { path } = clusterOf(cachedStorage);
  if (!config.enabled || path === "")
    throw new AcmeProblem("malformed", "ACME is not enabled: see config/acme", 404);
  const roleName = names.role ?? defaultRole(config);
  const role = roleFor(cachedStorage, config, roleName);
  const reference = names.issuer_ref ?? role.issuer_ref;
  const issuer = findIssuer(cachedStorage, reference);
  const isAllowed = [reference, issuer?.id, issuer?.name, "*"].some(
    (one) => one && config.allowed_issuers.includes(one),
  );
  if (!issuer || !isAllowed)
    throw new AcmeProblem("malformed", "the issuer is unknown or not in allowed_issuers", 404);
  const name = directoryName(names);
  return { config, name, url: `${withoutLastSlashes(path)}/${name}`, role, roleName, issuer };
}

/** "": no role applies. */
function defaultRole({ default_directory_policy: policy }: AcmeConfig): string {
  if (policy !== "forbid") return policy.startsWith("role:") ? policy.slice("role:".length) : "";
  throw new AcmeProblem("malformed", "this directory is closed: default_directory_policy = forbid", 404);
}

function roleFor(cachedStorage: ReadStorageView, config: AcmeConfig, name: string): Role {
  const isAllowed =
    config.allowed_roles.includes("*") || (name !== "" && config.allowed_roles.includes(name));
  const role = name === "" ? FREE_ROLE : storedRoles.find(cachedStorage, name);
  if (!role || !isAllowed)
    throw new AcmeProblem("malformed", "the role is unknown or not in allowed_roles", 404);
  // The client has proven that it controls the name of a server, so the certificate is for servers only.
  const purposes = config.allow_role_ext_key_usage
    ? {}
    : {
        server_flag: true,
        client_flag: false,
        code_signing_flag: false,
        email_protection_flag: false,
        ext_key_usage: [],
        ext_key_usage_oids: [],
      };
  return {
    ...role,
    ...purposes,
    use_csr_common_name: true,
    use_csr_sans: true,
    require_cn: false,
    generate_lease: false,
  };
}
