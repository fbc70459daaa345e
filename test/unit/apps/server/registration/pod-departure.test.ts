// What a stopping pod does with its data directory.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { PodDeparture } from "#apps/server/registration/pod-departure.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";

const FILES = ["audit.log", "log", "node.json", "node.pem", "state-2", "state.json"];

/** The pod `vault-3`. @param removedAfter the number of pauses after which the leader has removed it */
function stage(t: TestContext, replicas: number | Error, removedAfter: number) {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-departure-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  for (const name of FILES) writeFileSync(join(dataDirectory, name), "");
  let pauses = 0;
  const departure = new PodDeparture({
    podName: "vault-3",
    readSize: async () =>
      replicas instanceof Error ? Promise.reject(replicas) : { name: "vault", replicas },
    dataDirectory,
    node: () => ({ clusterId: "one", isRemoved: pauses >= removedAfter, isUnsealed: true }),
    pause: async () => void pauses++,
    logger: SILENT_LOGGER,
  });
  return {
    departure,
    dataDirectory,
    stop: () => departure.around((whileMember) => whileMember()),
    pauses: () => pauses,
    files: (...path: string[]) => readdirSync(join(dataDirectory, ...path)).sort(),
  };
}

test("a departing pod waits for its removal, and sets only the member's data aside", async (t) => {
  const pod = stage(t, 3, 5);
  await pod.stop();
  assert.deepEqual(pod.files(), ["audit.log", "former-member-one"]);
  assert.deepEqual(pod.files("former-member-one"), FILES.slice(1));
});

test("a departing pod that is not removed in time keeps its data", async (t) => {
  const pod = stage(t, 3, Number.POSITIVE_INFINITY);
  await pod.stop();
  assert.deepEqual(pod.files(), FILES);
});

for (const [when, replicas] of [
  ["the StatefulSet still has it", 4],
  ["the StatefulSet is scaled to zero", 0],
  ["the Kubernetes API is unreachable", new Error("timeout")],
] as const) {
  test(`a pod stops immediately and keeps its data when ${when}`, async (t) => {
    for (const removedAfter of [0, 5]) {
      const pod = stage(t, replicas, removedAfter);
      await pod.stop();
      assert.deepEqual([pod.pauses(), pod.files()], [0, FILES]);
    }
  });
}

test("a pod that has rejoined deletes the former data of its own cluster only", async (t) => {
  const pod = stage(t, 5, 0);
  for (const cluster of ["one", "two"]) mkdirSync(join(pod.dataDirectory, `former-member-${cluster}`));
  await pod.departure.deleteFormerData(new AbortController().signal);
  assert.deepEqual(pod.files(), [...FILES, "former-member-two"].sort());
});
