// Reads a batch token: the entry in its ID, and the path of its namespace.
import type { Barrier } from "#core/barrier/barrier.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import { mountKey, mountRecord, SYSTEM_MOUNT } from "../state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import { isBeforeCutoff } from "./batch-cutoff.ts";
import { decodeBatchToken } from "./batch-token.ts";
import { decodeOldBatchToken, OLD_BATCH_KEY, oldBatchRecord } from "./old-batch-tokens.ts";
import type { TokenIdHasher } from "./token-id-hasher.ts";

interface BatchTokenContext {
  readonly barrier: Pick<Barrier, "tryDecrypt">;
  readonly idHasher: Pick<TokenIdHasher, "nameOf">;
  readonly nowMs: number;
  readonly rewoundMs: number;
  read<T>(kind: RecordKind<T>, key: string): T | undefined;
}

/** @returns undefined: no batch token of this cluster, or of a deleted namespace. Its parent is not read */
export function readBatchToken(context: BatchTokenContext, id: string): TokenEntry | undefined {
  const { barrier, idHasher, nowMs, rewoundMs } = context;
  const own = decodeBatchToken(barrier, id, rewoundMs);
  if (own && isBeforeCutoff(context, own)) return undefined;
  const entry =
    own ??
    decodeOldBatchToken(context.read(oldBatchRecord, OLD_BATCH_KEY), id, {
      nowMs,
      nameOf: (parent) => idHasher.nameOf(parent),
    });
  if (!entry || entry.namespace === ROOT_NAMESPACE) return entry;
  const namespacePath = pathOfNamespace(context, entry.namespace);
  return namespacePath === undefined ? undefined : { ...entry, namespacePath };
}

/** A batch token holds only its namespace's ID. The path comes from the namespace's mounts. */
function pathOfNamespace({ read }: Pick<BatchTokenContext, "read">, id: string): string | undefined {
  const path = read(mountRecord, mountKey(id, SYSTEM_MOUNT))?.namespacePath;
  const namespace = path === undefined ? undefined : read(namespaceRecord, namespaceKey(path));
  return namespace?.id === id && !namespace.isClosing ? path : undefined;
}
