// A release deletes the old server's entries, unless a later import may still need them.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import { OWNER_KEY } from "#core/state/effects-owner-record.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import type { ImportServiceOptions } from "#vault-import/import-service.ts";
import { PlanDirectories } from "#vault-import/plan-directories.ts";
import { cleanUpOnRelease } from "#vault-import/release-cleanup.ts";

const KEPT = "imported-0123456789abcdef";

interface Standby {
  readonly hold: { reason?: string };
  followerGate(): Promise<boolean>;
}

/** @returns the files of a standby after it has applied a release */
async function filesAfterRelease({ hold, followerGate }: Standby): Promise<string[]> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-import-"));
  const dataDirectory = directory.path;
  mkdirSync(join(dataDirectory, KEPT));
  const listeners: ((key: string) => void)[] = [];
  const thread = {
    status: {},
    barrier: { isSealed: false },
    logger: recordingLogger(),
    consensus: { followerGate },
    cache: {
      refresh: () => {},
      onChange: (_area: string, changed: (key: string) => void) => listeners.push(changed),
    },
  };
  const options = { thread, dataDirectory, record: { nodeId: "n1" } } as unknown as ImportServiceOptions;
  const parts = { effectServices: { effectsOwner: { holdReason: () => hold.reason } } };
  cleanUpOnRelease(options, parts as unknown as CoreServices);
  for (const changed of listeners) changed(OWNER_KEY);
  return await new PlanDirectories(dataDirectory).inTurn(async () => readdirSync(dataDirectory));
}

test("a release deletes the entries on a standby that is up to date", async () => {
  assert.deepEqual(await filesAfterRelease({ hold: {}, followerGate: async () => true }), []);
});

test("a replayed release keeps the entries of an import that follows it in the log", async () => {
  const hold: Standby["hold"] = {};
  const followerGate = async (): Promise<boolean> => {
    hold.reason = "imported";
    return true;
  };
  assert.deepEqual(await filesAfterRelease({ hold, followerGate }), [KEPT]);
});

test("a release keeps the entries on a node that cannot confirm that it is up to date", async () => {
  assert.deepEqual(await filesAfterRelease({ hold: {}, followerGate: async () => false }), [KEPT]);
});
