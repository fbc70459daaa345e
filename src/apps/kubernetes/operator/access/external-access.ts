// SecretStore and ClusterSecretStore with the provider `vault`, the resources of External Secrets that say
// how to log in and where (https://external-secrets.io/latest/provider/hashicorp-vault/).
import { withoutSlashes } from "#lib/base/slashes.ts";
import { type LabelSelector, selects } from "../cluster/label-selector.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { matchesPattern } from "../pattern.ts";
import { OTHER_CONTROLLER, Rejection } from "../rejection.ts";
import { externalLogin } from "./external-login.ts";
import type { AccessSources } from "./hashicorp-access.ts";
import type { ServerAccess } from "./server-access.ts";
import { type Settings, type StoreContext, secretText, storeError, textOfProvider } from "./store-context.ts";

export interface StoreReference {
  readonly name?: string;
  readonly kind?: string;
}

export interface Store {
  readonly access: ServerAccess;
  /** Where kv is mounted; `undefined`: the paths contain the mount. */
  readonly mount: string | undefined;
  readonly isVersion2: boolean;
  /** Writes must name the version that they replace. */
  readonly needsVersion: boolean;
}

/** @throws Rejection that names the resource to create or to change */
export async function externalStore(
  sources: AccessSources,
  reference: StoreReference | undefined,
  namespace: string,
): Promise<Store> {
  const store = await storeOf(sources, reference, namespace);
  return storeAt({ sources, store, namespace }, providerOf(store));
}

/** Resolves a store on its own, without a resource that reads from it. @throws Rejection */
export async function storeItself(sources: AccessSources, store: KubernetesObject): Promise<Store> {
  requireOwnController(store);
  return storeAt({ sources, store, namespace: store.metadata.namespace ?? "" }, providerOf(store));
}

function providerOf(store: KubernetesObject): Settings {
  const provider: Settings = store.spec?.provider?.vault;
  if (provider) return provider;
  throw storeError(store, "spec.provider.vault is missing: other providers are not supported");
}

function requireOwnController({ kind, metadata, spec }: KubernetesObject): void {
  const { controller = "" } = spec ?? {};
  if (controller !== "" && controller !== "default")
    throw new Rejection(OTHER_CONTROLLER, `${kind} "${metadata.name}" is for the controller "${controller}"`);
}

/** @param provider `spec.provider.vault` of a store, or `spec.provider` of a generator */
export async function storeAt(context: StoreContext, provider: Settings): Promise<Store> {
  const { store, namespace } = context;
  const { caBundle, caProvider, tls: client, auth = {} } = provider;
  const certificate = client?.certSecretRef ?? auth.cert?.clientCert;
  const key = client?.keySecretRef ?? auth.cert?.secretRef;
  const [authority, certificateText, keyText] = await Promise.all([
    caBundle ? Buffer.from(caBundle, "base64").toString() : caProvider && textOfProvider(context, caProvider),
    certificate && secretText(context, certificate, "tls.crt")(),
    key && secretText(context, key, "tls.key")(),
  ]);
  const bytes = (text: string | undefined) => (text ? Buffer.from(text) : undefined);
  const access: ServerAccess = {
    address: provider.server,
    namespace: provider.namespace || undefined,
    headers: Object.entries<string>(provider.headers ?? {}),
    tls: {
      // An empty CA trusts no server; without one, the system's CAs apply.
      caBytes: typeof authority === "string" ? Buffer.from(authority) : undefined,
      certificateBytes: bytes(certificateText),
      keyBytes: bytes(keyText),
    },
    timeoutMs: undefined,
    key: JSON.stringify([
      store.metadata.uid,
      provider,
      authority,
      certificateText,
      // A cluster-scoped resource logs in with each namespace's service accounts and Secrets.
      ...(store.metadata.namespace === undefined ? [namespace] : []),
    ]),
    logIn: externalLogin(context, auth),
  };
  return {
    access,
    mount: (provider.path && withoutSlashes(provider.path)) || undefined,
    isVersion2: (provider.version ?? "v2") === "v2",
    needsVersion: provider.checkAndSet?.required === true,
  };
}

async function storeOf(
  sources: AccessSources,
  { name = "", kind = "SecretStore" }: StoreReference = {},
  namespace: string,
): Promise<KubernetesObject> {
  if (kind !== "SecretStore" && kind !== "ClusterSecretStore")
    throw new Rejection(
      "InvalidStoreRef",
      `secretStoreRef.kind is "${kind}": write SecretStore or ClusterSecretStore`,
    );
  const { references } = sources;
  const isClusterScoped = kind === "ClusterSecretStore";
  const store = isClusterScoped ? references.find(kind, name) : references.find(kind, name, namespace);
  if (!store) throw new Rejection("InvalidStoreRef", `there is no ${kind} "${name}"`);
  requireOwnController(store);
  const { conditions = [] } = store.spec ?? {};
  if (conditions.length > 0 && !(await isAllowed(sources, conditions, namespace)))
    throw storeError(store, `its conditions do not allow the namespace "${namespace}"`);
  return store;
}

interface Condition {
  readonly namespaces?: readonly string[];
  readonly namespaceRegexes?: readonly string[];
  readonly namespaceSelector?: LabelSelector;
}

/** One matching condition is enough. */
async function isAllowed(
  { cluster }: AccessSources,
  conditions: readonly Condition[],
  namespace: string,
): Promise<boolean> {
  const hasSelector = conditions.some(({ namespaceSelector }) => namespaceSelector);
  const { labels = {} } = hasSelector ? await cluster.namespace(namespace) : {};
  return conditions.some(
    ({ namespaces = [], namespaceRegexes = [], namespaceSelector }) =>
      namespaces.includes(namespace) ||
      namespaceRegexes.some((pattern) => matchesPattern(pattern, namespace)) ||
      (namespaceSelector && selects(namespaceSelector, labels)),
  );
}
