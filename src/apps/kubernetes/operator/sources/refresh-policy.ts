// ExternalSecrets can keep their Secret's initial content
// (https://external-secrets.io/latest/api/externalsecret/). Neither a change on the server nor an operator
// restart then updates it.
import { sha256 } from "#lib/crypto/sha256.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { targetOf } from "../target/target-of.ts";
import { intervalMs, type ResourceCall } from "./source.ts";

/** Unless the resource specifies `refreshInterval`. */
export const DEFAULT_INTERVAL_MS = 3_600_000;
const DIGEST_CHARACTERS = 16;

/** @returns when to read again; `undefined`: changes on the server do not matter. @throws Rejection */
export function refreshMsOf({ spec }: KubernetesObject): number | undefined {
  const { refreshPolicy = "Periodic", refreshInterval } = spec;
  const everyMs = intervalMs(refreshInterval, "refreshInterval", DEFAULT_INTERVAL_MS);
  return refreshPolicy === "Periodic" && everyMs > 0 ? everyMs : undefined;
}

/** Identifies the user-written parts, for `status.syncedResourceVersion`. */
export function writtenVersionOf({ metadata }: KubernetesObject): string {
  const { generation, labels, annotations } = metadata;
  return `${generation}-${sha256(JSON.stringify([labels, annotations]))
    .toHex()
    .slice(0, DIGEST_CHARACTERS)}`;
}

/** Whether the Secret has to stay as it is. @throws KubernetesError */
export async function isKept({ owner, cluster, isSecretChanged }: ResourceCall): Promise<boolean> {
  const synced: string = owner.status?.syncedResourceVersion ?? "";
  // Generated credentials must be renewed.
  const generates = (owner.spec.dataFrom ?? []).some(
    ({ sourceRef }: { readonly sourceRef?: { readonly generatorRef?: unknown } }) => sourceRef?.generatorRef,
  );
  if (refreshMsOf(owner) !== undefined || generates || synced === "" || isSecretChanged) return false;
  if (owner.spec.refreshPolicy !== "CreatedOnce" && hasChanged(synced, owner)) return false;
  const { namespace = "" } = owner.metadata;
  return (await cluster.secret(namespace, targetOf(owner).name)) !== undefined;
}

function hasChanged(synced: string, owner: KubernetesObject): boolean {
  const [generation, digest = ""] = synced.split("-");
  // Other operators write digests of a different length.
  const isOwn = digest.length === DIGEST_CHARACTERS;
  return isOwn ? synced !== writtenVersionOf(owner) : generation !== String(owner.metadata.generation);
}
