// A namespace is a part of the cluster with its own mounts, policies, tokens and identities. Its path never
// changes, so requests, mounts and tokens keep a copy of it.
import { utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { prefixesOf } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Request } from "#sdk/logical/request.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { MOUNTS_PREFIX } from "./mount-entry.ts";
import type { Transaction } from "./transaction.ts";

export interface NamespaceRecord {
  /** In storage keys. A namespace that is created again gets another id. */
  readonly id: string;
  readonly uuid: string;
  /** Relative to the root namespace, with a trailing slash. */
  readonly path: string;
  readonly customMetadata: Readonly<Record<string, string>>;
  /** Log time. Absent in imported and older namespaces. */
  readonly createdAtMs?: number;
  /** Hash of the key that unlocks its API. Absent: the API is not locked. */
  readonly unlockKeyHash?: string;
  /** It is being deleted: it serves only lease requests, and keeps its path until its content is gone. */
  readonly isClosing?: true;
}

export const namespaceRecord = jsonRecord<NamespaceRecord>("namespace", 1);

export const MAX_NAMESPACE_DEPTH = 8;

/** More than a cluster can have, since each namespace has mounts. */
const MOST = 50_000;

/** The IDs of all namespaces. They are derived from the mount table, since every namespace has mounts. */
export async function namespaceIds(transaction: Pick<Transaction, "children">): Promise<string[]> {
  const folders = await transaction.children(MOUNTS_PREFIX, { limit: MOST });
  return folders.map((folder) => folder.slice(0, -1));
}

/** The namespaces from the root down to the one that contains `path`. */
export function namespacesDownTo(
  transaction: Transaction,
  path = "",
): Required<Pick<Request, "namespace" | "namespacePath">>[] {
  const found = [{ namespace: ROOT_NAMESPACE, namespacePath: "" }];
  for (const namespacePath of prefixesOf(path, MAX_NAMESPACE_DEPTH)) {
    const below = transaction.read(namespaceRecord, namespaceKey(namespacePath));
    if (below) found.push({ namespace: below.id, namespacePath });
  }
  return found;
}

/** The namespace of a request and all below it, in applied state. */
export async function* namespacesFrom(
  transaction: Transaction,
  { namespace, namespacePath = "" }: Pick<Request, "namespace" | "namespacePath">,
): AsyncGenerator<Required<Pick<Request, "namespace" | "namespacePath">>> {
  yield { namespace, namespacePath };
  for await (const keys of transaction.allKeys(namespaceKey(namespacePath))) {
    for (const key of keys) {
      const found = transaction.peek(namespaceRecord, key);
      if (found && found.id !== namespace) yield { namespace: found.id, namespacePath: found.path };
    }
  }
}

export async function* idsFrom(...from: Parameters<typeof namespacesFrom>): AsyncGenerator<string> {
  for await (const { namespace } of namespacesFrom(...from)) yield namespace;
}

/** For a handler that accesses a namespace other than its request's. @throws VaultError */
export function requireNamespaceUnlocked(transaction: Transaction, path = ""): void {
  for (const prefix of prefixesOf(path, MAX_NAMESPACE_DEPTH)) {
    const found = transaction.read(namespaceRecord, namespaceKey(prefix));
    if (found?.unlockKeyHash !== undefined) throw namespaceLocked(found.path);
  }
}

export function namespaceLocked(path: string): VaultError {
  const reason = `an administrator has locked the API of the namespace ${JSON.stringify(path)}`;
  return new VaultError("namespace_locked", `not executed: ${reason}`);
}

/** Events and audit entries at its path from before this time belong to a deleted namespace. */
export function namespaceCreatedAtMs(
  transaction: Transaction,
  { namespacePath = "" }: Pick<Request, "namespacePath">,
): number {
  if (namespacePath === "") return 0;
  return transaction.read(namespaceRecord, namespaceKey(namespacePath))?.createdAtMs ?? 0;
}

/** The fields that identify the request's namespace in a response. */
export function shownNamespace({
  namespace,
  namespacePath = "",
}: Pick<Request, "namespace" | "namespacePath">) {
  return { namespace_id: namespace, namespace_path: namespacePath };
}

export function hashOfUnlockKey(key: string): string {
  return sha256Text(utf8(key));
}

/** @param path with trailing slash; "": the prefix of all */
export function namespaceKey(path: string): string {
  return clusterKey("namespace", path);
}

/** Unlocks the request's own namespace, so a lock does not block it. */
export const UNLOCK_PATH = "sys/namespaces/api-lock/unlock";
