// The settings that Vault, OpenBao or the previous release accepted, and that now allow less or cannot be
// written again. Each is recognized in its API response, so that imports and upgrades share the list.
import { requireEffectiveRules } from "#engines/broker/services/ineffective-rules.ts";
import { ignoredRestriction as ignoredByMssql } from "#engines/database/plugins/mssql/server-address.ts";
import { ignoredRestriction as ignoredByMysql } from "#engines/database/plugins/mysql/server-address.ts";
import { requireFilledPlaceholders } from "#engines/database/statements/literal-placeholders.ts";
import { requireKnownUsages, usagesOfRole } from "#engines/pki/roles/key-usages.ts";
import { VaultError } from "#lib/base/vault-error.ts";

/** A response's `data`, with its `secrets_set`. It is empty if the object does not exist. */
// biome-ignore lint/suspicious/noExplicitAny: the responses of all engines
export type Shown = Readonly<Record<string, any>>;

export interface Surroundings {
  readonly isInNamespace: boolean;
  /** Whether the response comes from this release, after an import, instead of the previous one. */
  readonly isImport: boolean;
  /** Reads another object of the mount. */
  read(path: string): Promise<Shown>;
}

export interface StricterSetting {
  /** `kind/type` of the mounts. */
  readonly mounts: readonly string[];
  /** One object, or a folder with a trailing slash. */
  readonly path: string;
  /** @returns what changes, and what to do; a false value if the object is not affected */
  effect(shown: Shown, around: Surroundings): Effect | Promise<Effect>;
}

type Effect = string | false | undefined;

const OWN_API_SERVER = /^(https:\/\/)?kubernetes(\.default(\.svc(\.cluster\.local)?)?)?\.?(:\d+)?\/?$/;
const ONLY_OWN_SERVER = "the server's pod token is sent only to its own API server. For any other host, set";
const KMIP_PORTS = { first: 5696, last: 5799 };

export const STRICTER_SETTINGS: readonly StricterSetting[] = [
  {
    mounts: ["auth/jwt", "auth/oidc"],
    path: "role/",
    effect: (role) =>
      role.groups_claim &&
      !role.require_groups_claim &&
      "a token without the groups claim is denied. If the provider omits empty claims, write require_groups_claim=false after the upgrade",
  },
  {
    mounts: ["auth/kubernetes"],
    path: "config",
    effect: (config) =>
      config.kubernetes_host &&
      !(config.token_reviewer_jwt_set || config.disable_local_ca_jwt) &&
      !OWN_API_SERVER.test(config.kubernetes_host) &&
      `${ONLY_OWN_SERVER} token_reviewer_jwt`,
  },
  {
    mounts: ["auth/kubernetes"],
    path: "role/",
    effect: (role) =>
      !role.audience &&
      "only tokens for the API server, vault, openbao or vault://… log in. If pods use another audience, set audience",
  },
  {
    mounts: ["auth/radius"],
    path: "config",
    effect: (config, { isImport }) =>
      config.host &&
      isImport &&
      "responses need a Message-Authenticator. If the RADIUS server sends none, set require_message_authenticator=false",
  },
  {
    mounts: ["secret/kubernetes"],
    path: "config",
    effect(config, { isInNamespace }) {
      if (has(config, "service_account_jwt") || config.disable_local_ca_jwt) return false;
      if (isInNamespace) return "a namespace cannot use the server's pod token. Set service_account_jwt";
      const host = config.kubernetes_host;
      return host && !OWN_API_SERVER.test(host) && `${ONLY_OWN_SERVER} service_account_jwt`;
    },
  },
  {
    mounts: ["secret/kubernetes"],
    path: "roles/",
    effect: (role) =>
      role.token_default_audiences?.length > 0 &&
      "a request can choose only among token_default_audiences. Add the others that clients request",
  },
  withoutOwnIdentity(["secret/aws"], "config/root", (config) => config.access_key),
  withoutOwnIdentity(["auth/aws"], "config/client", (config) => config.access_key),
  withoutOwnIdentity(["secret/azure", "auth/azure"], "config", (config) => has(config, "client_secret")),
  withoutOwnIdentity(["secret/gcp", "auth/gcp"], "config", (config) => has(config, "credentials")),
  {
    mounts: ["secret/kmip"],
    path: "config",
    effect: ({ listen_addrs: addresses = [] }, { isInNamespace }) =>
      isInNamespace &&
      addresses
        .map((address: string) => Number(address.split(":").at(-1)))
        .some((port: number) => port < KMIP_PORTS.first || port > KMIP_PORTS.last) &&
      "its port opens only if kmip_namespace_ports lists it in every node's configuration",
  },
  {
    mounts: ["secret/ssh"],
    path: "roles/",
    effect(role) {
      const named = String(role.allowed_critical_options)
        .split(",")
        .map((name) => name.trim());
      const isOptionFixed = Object.keys(role.default_critical_options ?? {}).some(
        (one) => !named.includes(one),
      );
      const isExtensionFixed =
        role.allowed_extensions === "*" && Object.values(role.default_extensions ?? {}).some(Boolean);
      return (
        (isOptionFixed || isExtensionFixed) &&
        "a request cannot replace a default option or extension value, unless allowed_critical_options or allowed_extensions names it"
      );
    },
  },
  {
    mounts: ["secret/pki"],
    path: "roles/",
    effect: (role, { isImport }) =>
      (role.not_before_bound === "permit" || (isImport && role.not_before_bound === "duration")) &&
      "a request's not_before cannot backdate beyond not_before_duration. If clients need that, patch the role with not_before_bound=permit afterward",
  },
  {
    mounts: ["secret/pki"],
    path: "roles/",
    effect: (role) =>
      !(role.max_ttl || role.not_after) &&
      ["permit", "", undefined].includes(role.not_after_bound) &&
      "a request's not_after cannot exceed the mount's maximum TTL. If clients need that, set not_after_bound to the latest time that they need",
  },
  {
    mounts: ["secret/pki"],
    path: "roles/",
    effect: (role) =>
      failureOfWrite(() =>
        requireKnownUsages(role, usagesOfRole(role as Parameters<typeof usagesOfRole>[0]).extendedUsages),
      ),
  },
  {
    mounts: ["secret/database"],
    path: "roles/",
    async effect(role, { read }) {
      const { creation_statements, revocation_statements, rollback_statements, renew_statements } = role;
      const statements = {
        creation_statements,
        revocation_statements,
        rollback_statements,
        renew_statements,
      };
      return placeholders(statements, role, await read(`config/${role.db_name}`));
    },
  },
  {
    mounts: ["secret/database"],
    path: "roles/",
    effect: async (role, { read }) =>
      ["auto", "", undefined].includes(role.lock_on_revocation) &&
      /\bREVOKE\s+(ALL|CONNECT)\b/i.test(String(role.revocation_statements)) &&
      !/\bDROP\s+(USER|ROLE|LOGIN)\b/i.test(String(role.revocation_statements)) &&
      /\b(random|uuid)\b/.test(
        (await read(`config/${role.db_name}`)).connection_details?.username_template ?? "",
      ) &&
      "a revocation also locks the account. To keep it usable, set lock_on_revocation=never",
  },
  {
    mounts: ["secret/database"],
    path: "static-roles/",
    effect: async (role, { read }) =>
      placeholders(
        { rotation_statements: role.rotation_statements },
        role,
        await read(`config/${role.db_name}`),
      ),
  },
  {
    mounts: ["secret/database"],
    path: "config/",
    effect: (config, { isImport }) =>
      isImport &&
      config.plugin_name === "mongodb-database-plugin" &&
      "Coffer needs MongoDB 4.4 or later. Upgrade an older server first, or its leases cannot be revoked",
  },
  {
    mounts: ["secret/database"],
    path: "config/",
    effect: (config) =>
      placeholders({ root_rotation_statements: config.root_credentials_rotate_statements }, {}, config),
  },
  {
    mounts: ["secret/database"],
    path: "config/",
    effect({ plugin_name: plugin, connection_details: details }, { isImport }) {
      const url = String(details?.connection_url ?? "");
      const isMssql = plugin === "mssql-database-plugin";
      const ignored = isMssql ? ignoredByMssql(url) : /^mysql-/.test(plugin) && ignoredByMysql(url);
      if (ignored) return `its next write fails: ${ignored}`;
      const isTrusting = /trustservercertificate\s*=/i.test(url);
      const isVerifiedNow = isTrusting ? /encrypt\s*=\s*strict/i : /encrypt\s*=\s*(false|no|0|f|optional)\b/i;
      return (
        isMssql &&
        !isImport &&
        isVerifiedNow.test(url) &&
        "the server's certificate is verified. Set tls_ca, or TrustServerCertificate=true without encrypt=strict"
      );
    },
  },
  {
    mounts: ["secret/broker"],
    path: "services/",
    effect: ({ place, place_format: placeFormat = "", approve = [] }) =>
      failureOfWrite(() => requireEffectiveRules({ place, placeFormat, approve }, { placeFormat })),
  },
];

function has(shown: Shown, secret: string): boolean {
  return shown.secrets_set?.includes(secret) === true;
}

function withoutOwnIdentity(
  mounts: readonly string[],
  path: string,
  hasCredentials: (config: Shown) => unknown,
): StricterSetting {
  return {
    mounts,
    path,
    effect: (config, { isInNamespace }) =>
      isInNamespace &&
      !(config.identity_token_audience || hasCredentials(config)) &&
      "a namespace cannot use the server's cloud identity. Set credentials or identity_token_audience",
  };
}

function placeholders(
  statements: Parameters<typeof requireFilledPlaceholders>[0],
  { credential_type: credentialType }: Shown,
  { plugin_name: plugin }: Shown,
): Effect {
  const target = { plugin, credentialType: credentialType || "password" };
  const reason = rejectionOf(() => requireFilledPlaceholders(statements, target));
  return reason && `it fails until its statements are corrected: ${reason}`;
}

function failureOfWrite(check: () => void): Effect {
  const reason = rejectionOf(check);
  return reason && `its next write fails: ${reason}`;
}

function rejectionOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof VaultError) return error.message;
    throw error;
  }
}
