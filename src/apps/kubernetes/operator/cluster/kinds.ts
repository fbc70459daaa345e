// The kinds of resources of Vault Secrets Operator and External Secrets that this operator handles.
import type { KubernetesObject, ResourceKind } from "./objects.ts";

const hashicorp = (kind: string): ResourceKind => ({
  kind,
  group: "secrets.hashicorp.com",
  versions: ["v1beta1"],
  plural: `${kind.toLowerCase()}s`,
});
const external = (kind: string): ResourceKind => ({
  kind,
  group: "external-secrets.io",
  versions: ["v1", "v1beta1"],
  plural: `${kind.toLowerCase()}s`,
});

/** Most of them sync a Secret from the server, or to it. */
export const SYNCED_KINDS = {
  VaultStaticSecret: hashicorp("VaultStaticSecret"),
  VaultDynamicSecret: hashicorp("VaultDynamicSecret"),
  VaultPKISecret: hashicorp("VaultPKISecret"),
  ExternalSecret: external("ExternalSecret"),
  PushSecret: { ...external("PushSecret"), versions: ["v1alpha1"] },
  /** Of kubernetes-external-secrets, the project before External Secrets. */
  LegacyExternalSecret: {
    kind: "ExternalSecret",
    group: "kubernetes-client.io",
    versions: ["v1"],
    plural: "externalsecrets",
  },
  /** Not supported, which its status says. */
  ClusterExternalSecret: { ...external("ClusterExternalSecret"), isClusterScoped: true },
  /** Left by External Secrets. Only its finalizer matters, which would block deleting the namespace. */
  GeneratorState: {
    kind: "GeneratorState",
    group: "generators.external-secrets.io",
    versions: ["v1alpha1"],
    plural: "generatorstates",
  },
} as const satisfies Readonly<Record<string, ResourceKind>>;

/** Connection and login resources. Their status says whether they can be used. */
const ACCESS_KINDS = {
  VaultConnection: hashicorp("VaultConnection"),
  VaultAuth: hashicorp("VaultAuth"),
  SecretStore: external("SecretStore"),
  ClusterSecretStore: { ...external("ClusterSecretStore"), isClusterScoped: true },
} as const satisfies Readonly<Record<string, ResourceKind>>;

/** Synced resources refer to these. */
export const REFERENCE_KINDS = {
  ...ACCESS_KINDS,
  VaultAuthGlobal: hashicorp("VaultAuthGlobal"),
  SecretTransformation: hashicorp("SecretTransformation"),
} as const satisfies Readonly<Record<string, ResourceKind>>;

/** Kinds with one worker per resource. */
export const WORKED_KINDS = { ...ACCESS_KINDS, ...SYNCED_KINDS } as const;

export type SyncedKind = keyof typeof SYNCED_KINDS;
export type WorkedKind = keyof typeof WORKED_KINDS;
export type ReferenceKind = keyof typeof REFERENCE_KINDS;

/** Two projects have resources of the same kind: only the group tells them apart. */
export function workedKindOf({
  apiVersion = "",
  kind,
}: Pick<KubernetesObject, "apiVersion" | "kind">): WorkedKind | undefined {
  const [group] = apiVersion.split("/");
  const names = Object.keys(WORKED_KINDS) as WorkedKind[];
  return names.find((name) => WORKED_KINDS[name].group === group && WORKED_KINDS[name].kind === kind);
}

/** Finds resources that others refer to. */
export interface References {
  /** @param namespace absent for cluster-scoped kinds */
  find(kind: ReferenceKind, name: string, namespace?: string): KubernetesObject | undefined;
  list(kind: ReferenceKind): readonly KubernetesObject[];
  /** The operator's namespace. Resources named `default` there are available to all namespaces. */
  readonly ownNamespace: string;
}
