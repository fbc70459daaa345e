// kubernetes: pods log in with the tokens of their service accounts.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { claimsOf, parsePublicKeys, signedClaims } from "#sdk/framework/jwt/key-set.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import { bindingFault } from "./binding.ts";
import { aliasMetadataOf, ClusterApi, readAnnotations, readLabels, reviewToken } from "./cluster-api.ts";
import {
  type ClusterConfig,
  configPath,
  type Kubernetes,
  LEGACY_ISSUER_WARNING,
  readConfig,
} from "./config.ts";
import { type Rejection, RejectionLog } from "./rejection-log.ts";
import { requireRenewable } from "./renewal.ts";
import { type Role, readRole, rolePaths } from "./role.ts";
import { type ReviewedAccount, type ServiceAccount, serviceAccountOf } from "./service-account.ts";

/** Clocks of nodes and clusters may differ by this. */
const CLOCK_SKEW_MS = 60_000;

const loginFields = {
  role: text("Name of the role to log in with."),
  jwt: secretText("The service account's token."),
};

const loginPath = definePath<Kubernetes>()(loginFields, {
  pattern: "login",
  loginRole: { parameter: "role" },
  access: "none",
  summary: "Log in with the token of a service account.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

interface Login {
  readonly config: ClusterConfig;
  readonly role: Role;
  readonly roleName: string;
  readonly jwt: string;
  readonly api: ClusterApi;
}

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) await mount.write("config", configParameters(config));
    if (config && !config.disable_iss_validation && !config.issuer)
      mount.skipped(
        "logins with an issuer other than kubernetes/serviceaccount",
        "some versions of Vault allow them: if your pods need that, set issuer or disable_iss_validation=true",
      );
    for await (const [name, record] of mount.data.records("role/")) {
      const selector = record.bound_service_account_namespace_selector ?? "";
      const skipsSelector = selector !== "" && config && mayLackReviewer(config);
      if (skipsSelector)
        mount.skipped(
          `the namespace selector of the role ${name}`,
          "without token_reviewer_jwt, the old server applies it only if it runs in a pod: if it does, write the role again",
        );
      await mount.write(`role/${name}`, {
        ...tokenParameters(record),
        bound_service_account_names: listOf(record.bound_service_account_names),
        bound_service_account_namespaces: listOf(record.bound_service_account_namespaces),
        bound_service_account_namespace_selector: skipsSelector ? "" : selector,
        audience: record.audience ?? "",
        alias_name_source: record.alias_name_source || "serviceaccount_uid",
      });
      mount.imported("Kubernetes roles");
    }
  },
  login: ({ metadata }) => ({
    role: metadata.role ?? "",
    account: {
      name: metadata.service_account_name ?? "",
      namespace: metadata.service_account_namespace ?? "",
      uid: metadata.service_account_uid ?? "",
      secretName: metadata.service_account_secret_name ?? "",
      audiences: [],
    },
  }),
};

export const kubernetesEngine = defineEngine<Kubernetes>({
  type: "kubernetes",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [grantedRoles({ folder: "role", storedBelow: "role/", area: "storage", read: readRole })],
  paths: [loginPath, configPath, ...rolePaths],
  vaultImport,
  open: ({ egress, logger, wallMs, countUncheckedRenewal }) => ({
    egress,
    wallMs,
    countUncheckedRenewal,
    rejections: new RejectionLog(logger),
    asked: new OncePerRequest(),
  }),
  renew: renewLogin,
});

/** auth/<mount>/login. TokenReview comes first, so that a forged token cannot probe a role's bindings. */
async function login(kubernetes: Kubernetes, call: WriteCall<typeof loginFields>): Promise<Response> {
  const { storage, request } = call;
  const roleName = (call.fields.role ?? "").toLowerCase();
  const jwt = (call.fields.jwt ?? "").trim();
  if (roleName === "") throwInvalid("missing role");
  if (jwt === "") throwInvalid("missing jwt");
  const role = readRole(storage, roleName) ?? throwInvalid("invalid role name: there is no such role");
  const config =
    readConfig(storage) ??
    throwInvalid("could not load backend configuration: write the mount's config first");
  const { egress, rejections } = kubernetes;
  const api = new ClusterApi({ egress, rejections, config, role: roleName, jwt });
  const attempt = { config, role, roleName, jwt, api };
  const account = await claimedAccount(kubernetes, attempt);
  const review = await reviewOf(kubernetes, request, { ...attempt, account });
  if (!isSame(account, review)) {
    const reason = "the token's claims differ from the cluster's TokenReview response";
    throw rejections.errorFor({ role: roleName, reason, remedy: "log in with a fresh token" });
  }
  const unbound = await bindingFault(role, account, () => readLabels(api, account));
  if (unbound) throw rejections.errorFor({ role: roleName, ...unbound });
  const annotations = aliasMetadataOf(review.annotations);
  return { auth: grantOf({ roleName, role, account, annotations }, request.connection.remoteAddress) };
}

/** The token's claims, validated as far as possible without the cluster. */
async function claimedAccount({ rejections, wallMs }: Kubernetes, login: Login): Promise<ServiceAccount> {
  const { config, role, roleName, jwt } = login;
  const keys = parsePublicKeys("pem_keys", config.pemKeys);
  const unsigned =
    claimsOf(jwt) ?? throwInvalid("jwt is not a JSON Web Token: pass the contents of the token file");
  const claims = keys.length === 0 ? unsigned : await signedClaims(jwt, keys);
  const rejected = (rejection: Omit<Rejection, "role">) =>
    rejections.errorFor({ role: roleName, ...rejection });
  if (claims === undefined) {
    const remedy =
      "the token is from another cluster, or the cluster has a new key: write the config with its pem_keys";
    throw rejected({ reason: "the token is not signed by any of pem_keys", remedy });
  }
  const issuer = config.issuer || "kubernetes/serviceaccount";
  if (!config.disableIssValidation && claims.iss !== issuer) {
    const remedy = config.issuer
      ? "write the config with the cluster's issuer, or with disable_iss_validation=true"
      : LEGACY_ISSUER_WARNING;
    const message = "invalid issuer (iss) claim";
    throw rejected({ reason: "the token's issuer differs from the configured one", remedy, message });
  }
  const account = serviceAccountOf(claims) ?? throwInvalid("jwt is not the token of a service account");
  if (typeof claims.exp === "number" && claims.exp * 1000 + CLOCK_SKEW_MS < wallMs()) {
    const message = "invalid expiration time (exp) claim: token is expired";
    const remedy = "log in with the current contents of the token file: Kubernetes rotates it";
    throw rejected({ reason: "the token has expired", remedy, message });
  }
  if (role.audience !== "" && !account.audiences.includes(role.audience)) {
    const message = "invalid audience (aud) claim: audience claim does not match any expected audience";
    const remedy = "give the pod a projected token for the role's audience, or change the role's audience";
    throw rejected({ reason: "the token's audience does not match the role's", remedy, message });
  }
  return account;
}

function reviewOf(
  { asked, rejections }: Kubernetes,
  request: Request,
  { config, role, roleName, jwt, api, account }: Login & { account: ServiceAccount },
): Promise<ReviewedAccount & { annotations: Readonly<Record<string, unknown>> }> {
  const audiences = role.audience === "" ? account.audiences.filter(namesVault) : [role.audience];
  const ask = async () => {
    const found = await reviewToken(api, jwt, audiences);
    if ("reason" in found) throw rejections.errorFor({ role: roleName, ...found });
    return { ...found, annotations: config.usesAnnotations ? await readAnnotations(api, found) : {} };
  };
  return asked.run(request, ask, JSON.stringify([config, audiences]));
}

/**
 * The audiences of the CSI providers and of cert-manager's issuers. A token without one is reviewed for the
 * API server's audience, so that a service cannot log in with a token that a pod gave to it.
 */
function namesVault(audience: string): boolean {
  return audience === "vault" || audience === "openbao" || audience.startsWith("vault://");
}

function isSame(account: ServiceAccount, reviewed: ReviewedAccount): boolean {
  return (["name", "namespace", "uid"] as const).every((member) => account[member] === reviewed[member]);
}

interface GrantInput {
  readonly roleName: string;
  readonly role: Role;
  readonly account: ServiceAccount;
  /** Metadata of the alias that the account's annotations name. */
  readonly annotations: Readonly<Record<string, string>>;
}

function grantOf({ roleName, role, account, annotations }: GrantInput, address: string): AuthGrant {
  const { name, namespace, uid, secretName, audiences } = account;
  const metadata = {
    service_account_name: name,
    service_account_namespace: namespace,
    service_account_secret_name: secretName,
    service_account_uid: uid,
  };
  return {
    settings: settingsAt(role.settings, address),
    displayName: `${namespace}-${name}`,
    metadata: { ...metadata, role: roleName },
    alias: {
      name: role.aliasNameSource === "serviceaccount_name" ? `${namespace}/${name}` : uid,
      metadata: { ...annotations, ...metadata },
    },
    renewable: true,
    internal: { role: roleName, account: { name, namespace, uid, secretName, audiences }, annotations },
  };
}

/** Renews with the role's current settings. */
async function renewLogin(kubernetes: Kubernetes, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const {
    role: roleName,
    account,
    annotations = {},
  } = internal as unknown as Omit<GrantInput, "role" | "roleName"> & { role: string };
  const role =
    readRole(call.storage, roleName) ?? throwInvalid("the role of the login no longer exists, not renewing");
  const config = readConfig(call.storage);
  await requireRenewable(kubernetes, { config, role, roleName, account }, call.request);
  return grantOf({ roleName, role, account, annotations }, call.request.connection.remoteAddress);
}

/** Without a CA certificate, the configuration works only in a pod, whose token is then the reviewer's. */
function mayLackReviewer(config: VaultRecord): boolean {
  return !config.token_reviewer_jwt && Boolean(config.disable_local_ca_jwt || config.ca_cert);
}

function configParameters(config: VaultRecord) {
  return {
    kubernetes_host: config.host,
    kubernetes_ca_cert: config.ca_cert ?? "",
    token_reviewer_jwt: config.token_reviewer_jwt ?? "",
    pem_keys: listOf(config.pem_keys),
    issuer: config.issuer ?? "",
    // Versions without this field always validate the issuer.
    disable_iss_validation: config.disable_iss_validation ?? false,
    disable_local_ca_jwt: config.disable_local_ca_jwt ?? false,
    use_annotations_as_alias_metadata: config.use_annotations_as_alias_metadata ?? false,
  };
}
