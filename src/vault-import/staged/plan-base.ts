// A plan is valid only for the state that it was built from. Its base holds the versions of the cluster's
// records that it depends on, and the commit is rejected if one of them was created, changed or deleted
// since.
import { CheckFailedError } from "#backup/propose-confirmed.ts";
import { leaseRecord } from "#core/leases/lease-entry.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { POLICIES_GENERATION_KEY } from "#core/policies/policy-record.ts";
import { MOUNTS_GENERATION_KEY } from "#core/state/mount-entry.ts";
import { tokenRecord } from "#core/state/token-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Check } from "#storage/consensus.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import { decodeStored, ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { sharedKeys } from "./changes-since-plan.ts";
import { IMPORTED_KEY } from "./earlier-import.ts";

interface Plan {
  /** What the import will write. */
  readonly staged: LevelStore;
  readonly base: LevelStore;
}

type Thread = Pick<CoreResources, "store" | "barrier" | "logTimeMs" | "pause">;

/** Runs `commit`, which must propose the checks with its writes. */
export type CheckedCommit = (commit: (checks: readonly Check[]) => Promise<unknown>) => Promise<void>;

const NO_ELEMENT = new Uint8Array(ELEMENT_BYTES);
const BATCH = 500;
/** For each key area, so that the leader can evaluate them in one step. */
const MAX_CHECKS = 20_000;
const MAX_ATTEMPTS = 10;
const PAUSE_MS = 20;

/** The passing of time changes these, and writing them again grants nothing. */
const TIMED = /^(?:expiry|lockout)\//;
/** `changesSincePlan` lists writes to these for confirmation. */
const CONFIRMED = /^(?:logical|settings|identity)\//;
/** Except for AppRole secret IDs, whose only change is a spent use. */
const SECRET_ID = /^logical\/[^/]+\/[^/]+\/secret-id\/[\da-f]{32}\//;
/** And for issuers and ACME accounts, whose change may be a revocation. */
const REVOCABLE = /^(?:settings\/[^/]+\/[^/]+\/issuer|logical\/[^/]+\/[^/]+\/acme\/account)\//;
/** These set a CRL's time. The plan's earlier time would drop later revocations from it. */
const CRL_TIME = /^(?:logical|settings)\/[^/]+\/[^/]+\/(?:crl-(?:latest\/|tidied\/|rotated$)|catalogue$)/;
/** A dependency on a mount's prefix means that the mount must stay empty. */
const EMPTY_MOUNT = /^logical\/[^/]+\/[^/]+\/$/;
/** Indexes, and generation keys that each new child token or lease rewrites. */
const DERIVED = /^(?:token-(?:accessor|parent|login)|lease-index)\//;

/** The plan's checks of paths and access read all mounts, and those of a full import all policies. */
function generationKeysOf(staged: KvReader): string[] {
  return staged.get(IMPORTED_KEY)
    ? [MOUNTS_GENERATION_KEY, POLICIES_GENERATION_KEY]
    : [MOUNTS_GENERATION_KEY];
}

/** @param live the cluster's state from before the conversion @param read keys that were only read */
export async function recordBase(
  { live, staged, base }: Plan & { readonly live: Pick<RecordSnapshot, "find"> },
  read: Iterable<string>,
): Promise<void> {
  const dependencies = [...generationKeysOf(staged), ...read];
  for (let at = 0; at < dependencies.length; at += BATCH) {
    const keys = dependencies.slice(at, at + BATCH);
    const found = await live.find(keys);
    await base.write(keys.map((key) => baseRecord(key, found.get(key))));
  }
  for await (const page of staged.rawPages("")) {
    const found = await live.find(page.map(([key]) => key));
    await base.write([...found].map(([key, stored]) => baseRecord(key, stored)));
  }
}

function baseRecord(key: string, stored: Uint8Array | undefined): Write {
  const version = stored ? decodeStored(stored).version : 0;
  return { key, value: encodeStored(version, NO_ELEMENT, EMPTY_BYTES) };
}

/** @throws VaultError if the commit could undo a change that the operator was not shown */
export async function commitIfCurrent(
  thread: Thread,
  plan: Plan,
  commit: Parameters<CheckedCommit>[0],
): Promise<void> {
  const keys = await scan(thread, plan);
  for (let attempt = 1; ; attempt++) {
    // The scan takes time, so the leader also checks these in the step in which it accepts the commit.
    const checks = [...keys].map((key) => currentCheck(thread, plan, key));
    try {
      return void (await commit(checks));
    } catch (error) {
      if (!(error instanceof CheckFailedError && keys.has(error.key))) throw error;
      if (attempt === MAX_ATTEMPTS) rejectChanged(error.key);
      await thread.pause(PAUSE_MS);
    }
  }
}

/** @returns the keys to check again with the commit @throws VaultError for a conflict */
async function scan(thread: Thread, plan: Plan): Promise<Set<string>> {
  const keys = new Set<string>();
  const counts = new Map<string, number>();
  for await (const page of plan.base.rawPages(""))
    for (const [key] of page) {
      if (TIMED.test(key)) continue;
      currentCheck(thread, plan, key);
      if (EMPTY_MOUNT.test(key)) await requireEmpty(thread.store, key);
      const area = SECRET_ID.test(key) ? "secret-id" : key.slice(0, key.indexOf("/"));
      const count = (counts.get(area) ?? 0) + 1;
      counts.set(area, count);
      if (count <= MAX_CHECKS) keys.add(key);
    }
  for await (const key of sharedKeys(thread.store, plan.staged, ""))
    if (!TIMED.test(key)) currentCheck(thread, plan, key);
  return keys;
}

async function requireEmpty(store: KvReader, prefix: string): Promise<void> {
  if ((await store.keys({ prefix, limit: 1 })).length > 0) rejectChanged(prefix);
}

/** The record's present version. @throws VaultError if the plan does not hold for it */
function currentCheck(thread: Thread, plan: Plan, key: string): Check {
  const version = versionIn(thread.store, key);
  if (version !== versionIn(plan.base, key) && !isHarmless(thread, plan, key)) rejectChanged(key);
  return { key, version };
}

function versionIn(store: KvReader, key: string): number {
  return store.get(key)?.version ?? 0;
}

function rejectChanged(key: string): never {
  // The rest of a key may be a secret, such as the ID of a cubbyhole.
  const kind = key.startsWith("guard/") ? key.split("/").at(-1) : `${key.split("/")[0]} records`;
  return throwInvalid(
    `not imported: data that the plan depends on (${kind}) has changed in this cluster since the plan: import again`,
  );
}

/** Whether the plan still holds although the record has changed. */
function isHarmless({ store, barrier, logTimeMs }: Thread, { staged, base }: Plan, key: string): boolean {
  const planned = staged.get(key);
  const isDeletion = planned?.value.length === 0;
  if (!store.get(key)) return isDeletion;
  if (CRL_TIME.test(key)) return false;
  if (planned && (SECRET_ID.test(key) || REVOCABLE.test(key))) return isDeletion;
  // Other new records may depend on a new setting, such as the salt of an AppRole mount.
  if (key.startsWith("settings/") && !base.get(key)) return false;
  if (planned && (CONFIRMED.test(key) || DERIVED.test(key))) return true;
  // Renewals may be overwritten, unlike revocations and spent uses.
  const reading = new Transaction({ store, barrier, nowMs: logTimeMs() });
  if (key.startsWith("lease/")) return reading.peek(leaseRecord, key)?.state === "live";
  const token = key.startsWith("token/") ? reading.peek(tokenRecord, key) : undefined;
  return token?.usesLeft === 0 && !token.revoking && !token.isLastUse;
}
