// VaultAuth and VaultConnection, the resources of Vault Secrets Operator that say how to log in and where
// (https://developer.hashicorp.com/vault/docs/deploy/kubernetes/vso/api-reference).
import { readFile } from "node:fs/promises";
import type { AwsIdentity } from "#integrations/clouds/aws/login-identity.ts";
import { parseDurationMs } from "#lib/base/duration.ts";
import type { ReferenceKind, References } from "../cluster/kinds.ts";
import type { ClusterClient, KubernetesObject } from "../cluster/objects.ts";
import type { LegacySettings } from "../legacy/legacy-settings.ts";
import { Rejection } from "../rejection.ts";
import { awsLogin, gcpLogin, gkeIdentity, ownAwsIdentity, roleOfAccount } from "./cloud-login.ts";
import { type Credential, loginAt, type ServerAccess, secretField, secretFields } from "./server-access.ts";

const DEFAULT_NAME = "default";

// biome-ignore lint/suspicious/noExplicitAny: unvalidated user input
type Settings = any;

/** @throws Rejection if it does not exist */
function globalAuthOf(references: References, auth: KubernetesObject): KubernetesObject {
  const { name = "", namespace = "", allowDefault } = auth.spec.vaultAuthGlobalRef;
  const own = auth.metadata.namespace ?? "";
  const isDefault = name === "" && allowDefault === true;
  const places = isDefault && namespace === "" ? [own, references.ownNamespace] : [namespace || own];
  const wanted = isDefault ? DEFAULT_NAME : name;
  for (const place of places) {
    const found = references.find("VaultAuthGlobal", wanted, place);
    if (found) return found;
  }
  throw new Rejection(
    "VaultClientConfigError",
    `VaultAuth ${own}/${auth.metadata.name}: there is no VaultAuthGlobal ${places[0]}/${wanted || "(vaultAuthGlobalRef.name is missing)"}`,
  );
}

/** Merges a VaultAuthGlobal's shared settings into `spec`. Those of the VaultAuth take precedence. */
export function withGlobalAuth(spec: Settings, common: Settings): Settings {
  const method: string = spec.method || common.defaultAuthMethod || "";
  const { mount, namespace, params, headers, ...login } = common[method] ?? {};
  const { mergeStrategy = {} } = spec.vaultAuthGlobalRef;
  return {
    ...spec,
    method,
    [method]: { ...login, ...given(spec[method]) },
    mount: spec.mount || mount || common.defaultMount,
    namespace: spec.namespace || namespace || common.defaultVaultNamespace,
    params: merged(mergeStrategy.params, [spec.params, params, common.params]),
    headers: merged(mergeStrategy.headers, [spec.headers, headers, common.headers]),
    vaultConnectionRef: spec.vaultConnectionRef || common.vaultConnectionRef,
  };
}

function given(settings: Settings = {}): Settings {
  const entries = Object.entries(settings ?? {});
  return Object.fromEntries(
    entries.filter(([, value]) => value !== "" && !(Array.isArray(value) && value.length === 0)),
  );
}

/** @param all those with precedence first */
function merged(strategy = "none", all: readonly Settings[]): Settings {
  if (strategy === "union") return Object.assign({}, ...all.toReversed());
  if (strategy === "replace") return all.find((one) => Object.keys(one ?? {}).length > 0);
  return all[0];
}

const TOKEN_SECONDS = 600;

export interface AccessSources {
  readonly cluster: ClusterClient;
  readonly references: References;
  /** For resources without a VaultConnection. */
  readonly defaultServer: Pick<ServerAccess, "address" | "tls">;
  readonly legacy: LegacySettings;
}

/** @throws Rejection that names the resource to create or to change */
export async function hashicorpAccess(
  sources: AccessSources,
  owner: KubernetesObject,
): Promise<ServerAccess> {
  const namespace = owner.metadata.namespace ?? "";
  const auth = findReferenced(sources.references, "VaultAuth", {
    reference: owner.spec.vaultAuthRef,
    from: namespace,
  });
  if (!auth)
    throw new Rejection("VaultClientConfigError", `there is no VaultAuth ${nameOf(owner.spec.vaultAuthRef)}`);
  requireAllowed(sources.references, auth, namespace);
  const whole = mergedAuth(sources.references, auth);
  const { spec } = whole;
  const connection = await connectionOf(sources, whole);
  const vaultNamespace: string | undefined = owner.spec.namespace || spec.namespace || undefined;
  const isInOperatorNamespace = auth.metadata.namespace === sources.references.ownNamespace;
  const credentials = { cluster: sources.cluster, namespace, isInOperatorNamespace };
  return {
    ...connection,
    namespace: vaultNamespace,
    headers: [...connection.headers, ...Object.entries<string>(spec.headers ?? {})],
    key: JSON.stringify([namespace, vaultNamespace, spec, connection.key]),
    logIn: loginOf(whole, credentials),
  };
}

/** With the settings of its VaultAuthGlobal. */
function mergedAuth(references: References, auth: KubernetesObject): KubernetesObject {
  const spec = auth.spec ?? {};
  if (!spec.vaultAuthGlobalRef) return { ...auth, spec };
  const common = globalAuthOf(references, auth);
  requireAllowed(references, common, auth.metadata.namespace ?? "");
  return { ...auth, spec: withGlobalAuth(spec, common.spec ?? {}) };
}

function nameOf(reference: unknown): string {
  return typeof reference === "string" && reference !== "" ? reference : DEFAULT_NAME;
}

/** `name`, `namespace/name`, or nothing for `default` in the operator's namespace, which all may use. */
function findReferenced(
  references: References,
  kind: ReferenceKind,
  { reference = "", from }: { readonly reference?: string; readonly from: string },
): KubernetesObject | undefined {
  if (reference === "") return references.find(kind, DEFAULT_NAME, references.ownNamespace);
  const [first = "", second] = reference.split("/");
  return second === undefined ? references.find(kind, first, from) : references.find(kind, second, first);
}

function requireAllowed({ ownNamespace }: References, auth: KubernetesObject, namespace: string): void {
  const { metadata, spec } = auth;
  if (metadata.namespace === namespace) return;
  if (metadata.namespace === ownNamespace && metadata.name === DEFAULT_NAME) return;
  const allowed: readonly string[] = spec?.allowedNamespaces ?? [];
  if (allowed.includes(namespace) || (allowed.length === 1 && allowed[0] === "*")) return;
  throw authError(auth, `its allowedNamespaces do not contain "${namespace}"`);
}

function authError({ kind, metadata }: KubernetesObject, reason: string): Rejection {
  return new Rejection("VaultClientConfigError", `${kind} ${metadata.namespace}/${metadata.name}: ${reason}`);
}

type Connection = Pick<ServerAccess, "address" | "tls" | "headers" | "timeoutMs" | "key">;

async function connectionOf(
  { cluster, references, defaultServer }: AccessSources,
  auth: KubernetesObject,
): Promise<Connection> {
  const reference: string = auth.spec?.vaultConnectionRef ?? "";
  const found = findReferenced(references, "VaultConnection", {
    reference,
    from: auth.metadata.namespace ?? "",
  });
  if (!found && reference !== "") throw authError(auth, `there is no VaultConnection ${reference}`);
  if (!found) return { ...defaultServer, headers: [], timeoutMs: undefined, key: "" };
  return connectionAt(cluster, found);
}

/** @throws Rejection */
export async function connectionAt(cluster: ClusterClient, found: KubernetesObject): Promise<Connection> {
  const { spec, metadata } = found;
  const timeoutMs = spec.timeout ? parseDurationMs(spec.timeout) : undefined;
  if (typeof timeoutMs === "string") throw authError(found, "timeout is not a duration such as 30s");
  const namespace = metadata.namespace ?? "";
  const ca = spec.caCertSecretRef
    ? await secretField(cluster, { namespace, name: spec.caCertSecretRef, field: "ca.crt" })
    : undefined;
  return {
    address: spec.address,
    headers: Object.entries<string>(spec.headers ?? {}),
    tls: {
      caBytes: ca === undefined ? undefined : Buffer.from(ca),
      caFile: spec.caCertPath || undefined,
      serverName: spec.tlsServerName || undefined,
      skipVerify: spec.skipTLSVerify === true,
    },
    timeoutMs,
    key: JSON.stringify([spec, ca]),
  };
}

interface LoginContext {
  readonly cluster: ClusterClient;
  /** Of the synced resource: service accounts and Secrets for the login are read there. */
  readonly namespace: string;
  /** The VaultAuth is in the operator's namespace. */
  readonly isInOperatorNamespace: boolean;
}

function loginOf(auth: KubernetesObject, context: LoginContext): ServerAccess["logIn"] {
  const { method, mount, params = {} } = auth.spec;
  const settings = auth.spec[method] ?? {};
  const needed = (value: unknown, field: string): string => {
    if (typeof value === "string" && value !== "") return value;
    throw authError(auth, `${field} is missing`);
  };
  const path = `${mount || method.toLowerCase()}/login`;
  const jwt = (): Credential =>
    accountToken(context, settings, needed(settings.serviceAccount, `${method}.serviceAccount`));
  const secret =
    (field: string): Credential =>
    () =>
      secretField(context.cluster, { namespace: context.namespace, name: settings.secretRef, field });
  switch (method) {
    case "kubernetes":
      return loginAt(path, { ...params, role: needed(settings.role, "kubernetes.role") }, { jwt: jwt() });
    case "jwt": {
      const role = needed(settings.role, "jwt.role");
      return loginAt(path, { ...params, role }, { jwt: settings.secretRef ? secret("jwt") : jwt() });
    }
    case "appRole": {
      const texts = { ...params, role_id: needed(settings.roleId, "appRole.roleId") };
      // An author who also chooses the server could otherwise send it the operator's own token.
      if (!settings.secretRef && !context.isInOperatorNamespace)
        throw authError(
          auth,
          "appRole.secretRef is missing: secretIDPath is for the operator's namespace only",
        );
      const file: Credential = async () =>
        (await readFile(needed(settings.secretIDPath, "appRole.secretRef"), "utf8")).trim();
      return loginAt(path, texts, { secret_id: settings.secretRef ? secret("id") : file });
    }
    case "aws":
      return awsAccess(auth, context, needed(settings.role, "aws.role"));
    case "gcp": {
      const role = needed(settings.role, "gcp.role");
      const name = needed(settings.workloadIdentityServiceAccount, "gcp.workloadIdentityServiceAccount");
      const { projectID: project, region: location, clusterName } = settings;
      const cluster = { project, location, name: clusterName };
      return gcpLogin({ mount: mount || "gcp", role }, () =>
        gkeIdentity(context.cluster, { namespace: context.namespace, name }, cluster),
      );
    }
    default:
      throw authError(
        auth,
        `the method "${method}" is not supported: use kubernetes, jwt, appRole, aws or gcp`,
      );
  }
}

function awsAccess(
  auth: KubernetesObject,
  { cluster, namespace, isInOperatorNamespace }: LoginContext,
  role: string,
): ServerAccess["logIn"] {
  const { mount, aws } = auth.spec;
  const { secretRef, irsaServiceAccount, region, headerValue, sessionName, stsEndpoint } = aws;
  // An author who also chooses the server could otherwise reuse the operator's signed request there.
  if (!secretRef && !irsaServiceAccount && !isInOperatorNamespace)
    throw authError(
      auth,
      "aws.secretRef or aws.irsaServiceAccount is missing: only the operator's namespace may use the operator's own role",
    );
  const identity = async (): Promise<AwsIdentity> => {
    if (irsaServiceAccount && !secretRef)
      return roleOfAccount(cluster, { namespace, name: irsaServiceAccount });
    if (!secretRef) return ownAwsIdentity();
    const [id = "", secret = "", sessionToken] = await secretFields(cluster, { namespace, name: secretRef }, [
      "access_key_id",
      "secret_access_key",
      "session_token",
    ]);
    return { kind: "keys", keys: { id, secret, sessionToken } };
  };
  const options = { region, serverId: headerValue, sessionName: sessionName || undefined, stsEndpoint };
  return awsLogin({ mount: mount || "aws", role }, { ...options, identity });
}

interface TokenSettings {
  readonly audiences?: readonly string[];
  readonly tokenExpirationSeconds?: number;
}

function accountToken(
  { cluster, namespace }: LoginContext,
  settings: TokenSettings,
  account: string,
): Credential {
  const { audiences = [], tokenExpirationSeconds: expirationSeconds = TOKEN_SECONDS } = settings;
  return () => cluster.tokenOf(namespace, account, { audiences, expirationSeconds });
}
