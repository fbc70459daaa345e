// The rows of the rotation overview for the barrier key, the unseal keys, the keys of engines, and tokens
// that never expire. Each is shown only if the caller may read the path that it comes from.

import type { SystemReadCall } from "#core/model/system-path.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import { ROTATION_KEY, readKeyring, rotationRecord } from "#core/sealing/rotation.ts";
import { SEAL_CONFIG_KEY, sealConfigRecord } from "#core/sealing/seal-records.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { shortDisplayName, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { mayLookUp } from "#core/tokens/lookup-paths.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { Request } from "#sdk/logical/request.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";

interface Rotated {
  readonly kind: string;
  readonly name: string;
  /** Wall or log time. 0: not known. */
  readonly changedMs: number;
  /** Absent: it is only rotated manually. */
  readonly nextMs?: number | undefined;
  /** The command that renews it. */
  readonly renew: string;
  /** Absent: it belongs to no mount. */
  readonly mount?: { readonly path: string; readonly type: string };
}

/** The search for tokens that never expire reads all tokens. */
const MAX_TOKENS = 50_000;

export async function rotatedSecrets(
  { mounts, store }: { readonly mounts: Mounts; readonly store: Pick<KvReader, "get"> },
  { transaction, request: { namespace, namespacePath = "" }, requests }: SystemReadCall,
): Promise<{ rows: JsonObject[]; isComplete: boolean }> {
  const found: Rotated[] = [];
  const mayRead = (path: string): boolean => requests.check({ operation: "read", path });
  if (namespace === ROOT_NAMESPACE && mayRead("sys/key-status"))
    found.push(barrierKey(transaction), ...unsealKeys(store));
  const pause = timeSlices();
  for (const entry of await mounts.all(transaction, namespace)) {
    await pause();
    const rotatedKeys = mounts.engineOfMount(entry)?.rotatedKeys;
    if (!rotatedKeys || !requests.reaches(entry.path)) continue;
    const { path, type } = entry;
    const views = viewsOfMount(transaction, { ...entry, namespace });
    for await (const { name, changedMs, nextMs, renewedAt, describedAt } of rotatedKeys(views)) {
      await pause();
      const renew = commandLine("vault write -f", { namespace: namespacePath }, path + renewedAt);
      if (mayRead(path + describedAt))
        found.push({ kind: "key", name, changedMs, nextMs, renew, mount: { path, type } });
    }
  }
  const maySeeTokens =
    requests.check({ operation: "list", path: "auth/token/accessors/" }) &&
    requests.check({ operation: "update", path: "auth/token/lookup-accessor" });
  const isComplete =
    !maySeeTokens || (await addEndlessTokens(found, { transaction, requests }, { namespace, namespacePath }));
  return { rows: found.map(shown), isComplete };
}

function barrierKey(transaction: Transaction): Rotated {
  const keyring = readKeyring(transaction);
  const { installedAtMs, term } = keyring.active;
  keyring.wipe();
  const { enabled = true, intervalSeconds = 0 } = transaction.peek(rotationRecord, ROTATION_KEY) ?? {};
  const nextMs = enabled && intervalSeconds > 0 ? installedAtMs + intervalSeconds * 1000 : undefined;
  return {
    kind: "barrier",
    name: `key ${term}`,
    changedMs: installedAtMs,
    nextMs,
    renew: "vault operator rotate",
  };
}

function unsealKeys(store: Pick<KvReader, "get">): Rotated[] {
  const stored = store.get(SEAL_CONFIG_KEY);
  const config = stored && sealConfigRecord.decode(stored.value);
  // A cluster can be initialized without recovery keys.
  if (config?.threshold === 0) return [];
  const isShamir = config?.type === "shamir";
  return [
    {
      kind: isShamir ? "unseal" : "recovery",
      name: "",
      changedMs: config?.keysMadeAtMs ?? config?.initialisedAtMs ?? 0,
      renew: `vault operator rekey -init${isShamir ? "" : " -target=recovery"}`,
    },
  ];
}

/** @returns false if there are too many tokens to check them all */
async function addEndlessTokens(
  found: Rotated[],
  { transaction, requests }: Pick<SystemReadCall, "transaction" | "requests">,
  { namespace, namespacePath }: Pick<Request, "namespace" | "namespacePath">,
): Promise<boolean> {
  let seen = 0;
  const pause = timeSlices();
  for await (const page of transaction.allKeys(storageKey("token", namespace, ""))) {
    for (const key of page) {
      await pause();
      const entry = transaction.peek(tokenRecord, key);
      if (entry?.expiresAtMs !== 0 || !mayLookUp(requests, entry.accessor)) continue;
      const { accessor, createdAtMs } = entry;
      const renew = commandLine("vault token revoke -accessor", { namespace: namespacePath }, accessor);
      found.push({ kind: "token", name: shortDisplayName(entry), changedMs: createdAtMs, renew });
    }
    seen += page.length;
    if (seen >= MAX_TOKENS) return false;
  }
  return true;
}

function shown({ kind, name, changedMs, nextMs, renew, mount }: Rotated): JsonObject {
  return {
    mount: mount?.path ?? "",
    mount_type: mount?.type ?? "",
    kind,
    name,
    changed: changedMs > 0 ? formatRfc3339(changedMs) : null,
    next_change: nextMs === undefined ? null : formatRfc3339(nextMs),
    is_refused: false,
    renew,
  };
}
