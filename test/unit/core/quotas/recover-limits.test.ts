// The rate limits of a mount that is recovered from a snapshot.
import assert from "node:assert/strict";
import { test } from "node:test";
import { recoverQuotas } from "#core/quotas/mount-quotas.ts";
import { RATE_LIMITS_KEY, type RateLimit } from "#core/quotas/rate-limits.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { MAX_QUOTAS } from "#core/state/quota-scope.ts";
import type { Transaction } from "#core/state/transaction.ts";

const ENTRY = { path: "kv/", namespacePath: "team/", accessor: "kv_1" } as MountEntry;

const limit = (name: string, mount: string) => ({ name, mount, rate: 5 }) as RateLimit;

function recovered(old: readonly RateLimit[], present: readonly RateLimit[]) {
  let limits = present;
  const reading = (stored: unknown) => (_: unknown, key: string) =>
    key === RATE_LIMITS_KEY ? stored : undefined;
  const live = {
    read: reading(present),
    write: (_: unknown, __: string, all: RateLimit[]) => (limits = all),
  };
  const snapshot = { read: reading(old) };
  const isRenamed = recoverQuotas(snapshot as unknown as Transaction, live as unknown as Transaction, ENTRY);
  return { limits, isRenamed };
}

test("only the mount's own limits are recovered, and the live ones stay", () => {
  assert.deepEqual(recovered([limit("a", "team/kv/"), limit("b", "kv/")], [limit("c", "")]), {
    limits: [limit("a", "team/kv/"), limit("c", "")],
    isRenamed: false,
  });
});

test("a limit whose name is in use gets another name", () => {
  assert.deepEqual(recovered([limit("a", "team/kv/")], [limit("a", "")]), {
    limits: [limit("a", ""), limit("a-kv_1", "team/kv/")],
    isRenamed: true,
  });
});

test("the mount is rejected if there is no room for its limits", () => {
  const full = Array.from({ length: MAX_QUOTAS }, (_, at) => limit(`${at}`, `${at}/`));
  assert.throws(() => recovered([limit("a", "team/kv/")], full), /exceed the limit of 300/);
});
