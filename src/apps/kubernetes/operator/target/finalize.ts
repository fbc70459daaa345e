// Cleans up after a deleted resource. Kubernetes deletes the Secrets that it owns; what was created on the
// server is revoked here, if the resource says so.
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { isTemporary } from "#lib/base/temporary-status.ts";
import { namespaceInPath } from "#lib/client/renewal.ts";
import { ApiError, reasonInOneLine } from "#lib/client/response.ts";
import { type ClusterClient, type KubernetesObject, secretPath } from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import { pathOfDynamicSecret } from "../sources/dynamic-secret.ts";
import { revokeCertificate } from "../sources/pki-secret.ts";
import type { SourceCall } from "../sources/source.ts";

/** Finalizers that the replaced operators may have set. Unless they are removed, deletion never completes. */
const FINALIZERS: Readonly<Record<string, string>> = {
  VaultStaticSecret: "vaultstaticsecret.secrets.hashicorp.com/finalizer",
  VaultDynamicSecret: "vaultdynamicsecret.secrets.hashicorp.com/finalizer",
  VaultPKISecret: "vaultpkisecrets.secrets.hashicorp.com/finalizer",
  ExternalSecret: "externalsecrets.external-secrets.io/externalsecret-cleanup",
  PushSecret: "pushsecret.externalsecrets.io/finalizer",
  ClusterExternalSecret: "externalsecrets.external-secrets.io/clusterexternalsecret-cleanup",
  GeneratorState: "generatorstate.externalsecrets.io/finalizer",
  VaultAuth: "vaultauth.secrets.hashicorp.com/finalizer",
  VaultConnection: "vaultconnection.secrets.hashicorp.com/finalizer",
  SecretStore: "secretstore.externalsecrets.io/finalizer",
  ClusterSecretStore: "secretstore.externalsecrets.io/finalizer",
};

/** @returns the new list of finalizers if one has to be added */
export function needsFinalizer({
  kind = "",
  metadata,
  spec = {},
}: KubernetesObject): readonly string[] | undefined {
  const { finalizers = [] } = metadata;
  const own = FINALIZERS[kind] ?? "";
  const hasWork =
    spec.revoke === true ||
    (kind === "VaultPKISecret" && spec.clear === true) ||
    (kind === "PushSecret" && spec.deletionPolicy === "Delete");
  return hasWork && !finalizers.includes(own) ? [...finalizers, own] : undefined;
}

export interface Ending {
  readonly cluster: ClusterClient;
  readonly owner: KubernetesObject;
  /** Of the resource. */
  readonly path: string;
  /** Cleans up on the server. */
  readonly cleanUp: () => Promise<void>;
  readonly logger: Logger;
}

/** Can be repeated. @throws while the server cannot be reached: the resource then stays */
export async function finalize({ cluster, owner, path, cleanUp, logger }: Ending): Promise<void> {
  const { kind = "", metadata, spec = {} } = owner;
  const { finalizers = [], namespace = "", name, resourceVersion } = metadata;
  const own = FINALIZERS[kind] ?? "";
  if (!finalizers.includes(own)) return;
  const clears = kind === "VaultPKISecret" && spec.clear === true && spec.destination?.create !== true;
  for (const step of [cleanUp, async () => clears && clear(cluster, namespace, spec.destination.name)]) {
    try {
      await step();
    } catch (error) {
      // A permanent failure must not block the deletion of the resource and its namespace.
      if (!isPermanent(error)) throw error;
      logger.warn("could not clean up after a deleted resource", {
        namespace,
        name,
        reason: reasonInOneLine(error),
      });
    }
  }
  // With its version, since the list may have changed meanwhile.
  const others = finalizers.filter((one) => one !== own);
  await cluster.merge(path, { metadata: { resourceVersion, finalizers: others } });
}

async function clear(cluster: ClusterClient, namespace: string, name: string): Promise<void> {
  const present = await cluster.secret(namespace, name);
  // The API requires these keys in a TLS Secret.
  const data = present?.type === "kubernetes.io/tls" ? { "tls.crt": "", "tls.key": "" } : {};
  if (present) await cluster.replace(secretPath(namespace, name), { ...present, data });
}

/** As when the login's account was deleted with the namespace. */
function isPermanent(error: unknown): boolean {
  if (error instanceof ApiError) return !error.isTemporary;
  if (error instanceof KubernetesError) return !isTemporary(error.status) && error.status !== 409;
  return error instanceof Rejection;
}

/** Revokes the credentials or certificate that the server created for the resource. */
export async function revokeCreated(call: SourceCall): Promise<void> {
  const { owner, withClient } = call;
  const { serialNumber: serial = "", secretLease } = owner.status ?? {};
  if (secretLease?.id) {
    const path = `${namespaceInPath(pathOfDynamicSecret(call), secretLease.id)}sys/leases/revoke`;
    await withClient((client) => client.write(path, { lease_id: secretLease.id }));
  } else if (serial !== "") await revokeCertificate(call, serial);
}
