import assert from "node:assert/strict";
import { test } from "node:test";
import { rotatedSecrets } from "#apps/server/request/rotated-secrets.ts";
import type { SystemReadCall } from "#core/model/system-path.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import { mountEntryOf } from "#test/core-harness/test-mount.ts";

test("the commands for keys and tokens of a namespace name that namespace", async () => {
  const key = { name: "k", changedMs: 1, renewedAt: "keys/k/rotate", describedAt: "keys/k" };
  const mounts = {
    all: () => [mountEntryOf({ path: "transit/", type: "transit" })],
    engineOfMount: () => ({ rotatedKeys: () => [key] }),
  } as unknown as Mounts;
  const call = {
    request: { namespace: "abcde", namespacePath: "team/" },
    requests: { check: () => true, reaches: () => true },
    transaction: {
      allKeys: () => [["t"]],
      peek: () => ({ expiresAtMs: 0, accessor: "a", displayName: "root", createdAtMs: 1 }),
    },
  } as unknown as SystemReadCall;
  const { rows } = await rotatedSecrets({ mounts, store: { get: () => undefined } }, call);
  assert.deepEqual(
    rows.map(({ renew }) => renew),
    [
      "vault write -f -namespace=team/ transit/keys/k/rotate",
      "vault token revoke -accessor -namespace=team/ a",
    ],
  );
});
