// The record of a StatefulSet. test/integration/cluster/wrong-storage.test.ts covers a node's own.
import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { ReleaseRecord } from "#apps/server/self-init/release-record.ts";
import { ServedCluster, type ServedClusterOptions } from "#apps/server/self-init/served-cluster.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";

const running = new AbortController().signal;

function recordOf(id: string | undefined, write: ReleaseRecord["write"] = assert.fail): ReleaseRecord {
  return { name: "ConfigMap vault-cluster", id, write };
}

function pod(options: Partial<ServedClusterOptions>, foundId?: string): ServedCluster {
  const served = new ServedCluster({
    path: undefined,
    release: undefined,
    hasSavedConfig: false,
    isShared: true,
    hasState: () => foundId !== undefined,
    createdId: () => undefined,
    noteUnwritten: () => {},
    pause: async () => {},
    logger: new RecordingLogger(),
    ...options,
  });
  served.found(foundId);
  return served;
}

test("a new pod may initialize only while its release has served no cluster", () => {
  assert.equal(pod({ release: recordOf(undefined) }).hasServed, false);
  assert.match(pod({ release: recordOf("a") }).mismatch ?? "", /storage is empty/);
});

for (const hasSavedConfig of [false, true])
  test(`a pod ${hasSavedConfig ? "of an earlier release" : "without records"} unseals only its release's cluster`, () => {
    const options = { release: recordOf("a"), hasSavedConfig };
    assert.equal(pod(options, "a").whyStaySealed, undefined);
    assert.match(pod(options, "b").whyStaySealed ?? "", /another cluster/);
  });

test("a pod copies the release's record to its volume", async () => {
  using volume = mkdtempDisposableSync(join(tmpdir(), "coffer-served-"));
  const path = join(volume.path, "served-cluster");
  await pod({ path, release: recordOf("a", async () => {}) }, "a").noteServing(running);
  assert.equal(readFileSync(path, "utf8"), "a\n");
});

test("a pod writes an existing record of the release once, for its owner, and a failure is no condition", async () => {
  const attempts: string[] = [];
  const release = recordOf("a", async (id) => {
    attempts.push(id);
    throw new Error("the API is down");
  });
  await pod({ release, noteUnwritten: () => assert.fail("a condition") }, "a").noteServing(running);
  assert.deepEqual(attempts, ["a"]);
});

test("a pod with its own record replaces a deleted record of the release, and retries", async () => {
  using volume = mkdtempDisposableSync(join(tmpdir(), "coffer-served-"));
  const [path, logger] = [join(volume.path, "served-cluster"), new RecordingLogger()];
  writeFileSync(path, "a\n");
  const attempts: string[] = [];
  const release = recordOf(undefined, async (id) => {
    if (attempts.push(id) < 3) throw new Error("the API is down");
  });
  const counts: number[] = [];
  const noteUnwritten = (count: number) => void counts.push(count);
  await pod({ path, release, logger, noteUnwritten }, "a").noteServing(running);
  assert.deepEqual(counts.slice(-2), [1, 0]);
  assert.deepEqual(attempts, ["a", "a", "a"]);
  assert.match(
    JSON.stringify(logger.lines),
    /cannot record which cluster.*ConfigMap vault-cluster.*the API is down/,
  );
});
