import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import {
  type ClusterClient,
  type KubernetesObject,
  type OwnerReference,
  type SecretObject,
  secretPath,
} from "../cluster/objects.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData, Target } from "./target.ts";

export interface WrittenSecret {
  readonly hasChanged: boolean;
  readonly isNew: boolean;
  readonly resourceVersion: string;
}

const ATTEMPTS = 5;
/** The resource's field manager name. */
const managerOf = ({ metadata }: KubernetesObject): string => `coffer-${metadata.uid}`;
/** The field manager name that the replaced operators used. */
const formerManagerOf = ({ kind, metadata }: KubernetesObject): string =>
  kind === "ExternalSecret"
    ? `externalsecrets.external-secrets.io/${metadata.name}`
    : "vault-secrets-operator";

/** @throws Rejection, KubernetesError */
export async function writeSecret(
  cluster: ClusterClient,
  { owner, target, data }: { owner: KubernetesObject; target: Target; data: SecretData },
): Promise<WrittenSecret> {
  const namespace = owner.metadata.namespace ?? "";
  for (let attempt = 1; ; attempt++) {
    const present = await cluster.secret(namespace, target.name);
    try {
      if (!present) return await create(cluster, { owner, target, data });
      return await update(cluster, { owner, target, data, present });
    } catch (error) {
      // A concurrent change.
      if (!(error instanceof KubernetesError) || error.status !== 409 || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Does nothing if the resource does not own it. */
export async function removeSecret(
  cluster: ClusterClient,
  { metadata }: KubernetesObject,
  name: string,
): Promise<void> {
  const present = await cluster.secret(metadata.namespace ?? "", name);
  if (present && isOwned(present, metadata.uid))
    await cluster.delete(secretPath(metadata.namespace ?? "", name));
}

async function create(
  cluster: ClusterClient,
  { owner, target, data }: Omit<Update, "present">,
  query = "",
): Promise<WrittenSecret> {
  if (target.policy === "fill" || target.policy === "merge") {
    throw new Rejection(
      "MissingSecret",
      `the Secret "${target.name}" does not exist, and this resource may not create it`,
    );
  }
  const metadata = {
    name: target.name,
    labels: target.labels,
    annotations: target.annotations,
    ownerReferences: target.policy === "leave" ? [] : [referenceTo(owner)],
  };
  const made = await cluster.create<SecretObject>(managedPath(owner) + query, {
    ...SECRET,
    metadata,
    type: target.type ?? "Opaque",
    data: encoded(data),
    ...(target.isImmutable && { immutable: true }),
  });
  return { hasChanged: true, isNew: true, resourceVersion: made.metadata.resourceVersion ?? "" };
}

interface Update {
  readonly owner: KubernetesObject;
  readonly target: Target;
  readonly data: SecretData;
  readonly present: SecretObject;
}

async function update(cluster: ClusterClient, change: Update): Promise<WrittenSecret> {
  const { owner, target, data, present } = change;
  const { namespace = "" } = owner.metadata;
  const { metadata, type = "Opaque" } = present;
  const merges =
    target.policy === "merge" || (target.policy === "merge or own" && !isOwned(present, owner.metadata.uid));
  const isForeign = merges || target.policy === "fill";
  if (!isForeign) requireOwn(change);
  const before = present.data ?? {};
  const wanted = {
    ...(merges ? without(before, setBy(owner, present, "f:data")) : {}),
    ...encoded(data),
  };
  // Only if the resource requests immutability does its Secret keep its initial content.
  const isKept = target.isImmutable === true;
  const hasChanged = !isKept && !isSame(before, wanted);
  if (hasChanged && present.immutable)
    throw new Rejection(
      "SecretSyncError",
      `the Secret "${target.name}" is immutable: delete it to get a new one`,
    );
  const next = isForeign ? metadata : metadataFor(change);
  const hasType = isForeign || isKept || (target.type ?? type) === type;
  const isSealed = !isKept || present.immutable === true;
  if (!hasChanged && hasType && isSealed && JSON.stringify(next) === JSON.stringify(metadata))
    return { hasChanged, isNew: false, resourceVersion: metadata.resourceVersion ?? "" };
  if (!hasType) {
    // The API does not allow changes of the type. It validates a new Secret before it finds the name taken.
    await create(cluster, change, "&dryRun=All").catch((error: unknown) => {
      if (!(error instanceof KubernetesError && error.status === 409)) throw error;
    });
    await cluster.delete(secretPath(namespace, target.name));
    return { ...(await create(cluster, change)), hasChanged, isNew: false };
  }
  const written = await cluster.replace<SecretObject>(managedPath(owner, target.name), {
    ...present,
    ...SECRET,
    metadata: next,
    data: isKept ? before : wanted,
    ...(isKept && { immutable: true }),
  });
  return { hasChanged, isNew: false, resourceVersion: written.metadata.resourceVersion ?? "" };
}

function managedPath(owner: KubernetesObject, name?: string): string {
  return `${secretPath(owner.metadata.namespace ?? "", name)}?fieldManager=${managerOf(owner)}`;
}

/** The keys in a part of the Secret that this resource set and still manages. */
function setBy(owner: KubernetesObject, { metadata }: SecretObject, part: string): ReadonlySet<string> {
  const names = [managerOf(owner), formerManagerOf(owner)];
  const own = (metadata.managedFields ?? []).filter(({ manager = "" }) => names.includes(manager));
  const parts = own.map(({ fieldsV1 = {} }) => ({ ...fieldsV1, ...fieldsV1["f:metadata"] })[part] ?? {});
  return new Set(parts.flatMap((fields) => Object.keys(fields).map((name) => name.replace(/^f:/, ""))));
}

function without(
  values: Readonly<Record<string, string>> = {},
  names: ReadonlySet<string>,
): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(values).filter(([name]) => !names.has(name)));
}

function requireOwn({ owner, target, present }: Update): void {
  const { ownerReferences = [] } = present.metadata;
  if (isOwned(present, owner.metadata.uid)) return;
  const [other] = ownerReferences;
  if (other)
    throw new Rejection(
      "SecretSyncError",
      `the Secret "${target.name}" belongs to ${other.kind} "${other.name}"`,
    );
  if (target.takesOver || target.policy === "leave") return;
  throw new Rejection(
    "SecretSyncError",
    `the Secret "${target.name}" was created by something else: set destination.overwrite to take it over`,
  );
}

function isOwned({ metadata }: SecretObject, uid: string): boolean {
  return (metadata.ownerReferences ?? []).some((reference) => reference.uid === uid);
}

/** Drops labels and annotations that the resource no longer sets. Deployment tools may need the others. */
function metadataFor({ owner, target, present }: Update): SecretObject["metadata"] {
  const { metadata } = present;
  const owns = target.policy !== "leave" && !isOwned(present, owner.metadata.uid);
  const merged = (part: "labels" | "annotations") => {
    const gone = setBy(owner, present, `f:${part}`).difference(new Set(Object.keys(target[part])));
    return { ...without(metadata[part], gone), ...target[part] };
  };
  const annotations = merged("annotations");
  return {
    ...metadata,
    labels: merged("labels"),
    ...((metadata.annotations || Object.keys(annotations).length > 0) && { annotations }),
    ...(owns && { ownerReferences: [...(metadata.ownerReferences ?? []), referenceTo(owner)] }),
  };
}

const SECRET = { apiVersion: "v1", kind: "Secret" };

function referenceTo({ apiVersion = "", kind = "", metadata }: KubernetesObject): OwnerReference {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true };
}

function encoded(data: SecretData): Record<string, string> {
  return Object.fromEntries([...data].map(([name, bytes]) => [name, encodeBase64(bytes)]));
}

/** The API always returns Base64 in the same form. */
function isSame(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => a[name] === b[name]);
}
