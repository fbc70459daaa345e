// Imports that fail leave nothing behind: neither files on a disk that is already full, nor a plan with parts missing.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Outcome, Proposal } from "#storage/consensus.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { CLAIM_KEY, PIECES_PREFIX } from "#storage/snapshot/restore-progress.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { ImportService, type ImportServiceOptions } from "#vault-import/import-service.ts";
import { PlanDirectories } from "#vault-import/plan-directories.ts";
import { IMPORT_STORE } from "#vault-import/source/received-vault.ts";
import { IMPORTED_KEY } from "#vault-import/staged/earlier-import.ts";

const ID = "0123456789abcdef";
const staysAuthorized = (): void => {};

/** A node with a converted import in its data directory. */
async function aPlan(t: TestContext, propose: (proposal: Proposal) => Outcome, bytes = 10_000) {
  const dataDirectory = mkdtempSync(join(tmpdir(), "coffer-import-"));
  t.after(() => rmSync(dataDirectory, { recursive: true }));
  const directory = join(dataDirectory, `import-${ID}`);
  {
    await using staged = await LevelStore.open({ directory, ...IMPORT_STORE, mustExist: false });
    await staged.write([
      { key: IMPORTED_KEY, value: encodeStored(1, new Uint8Array(ELEMENT_BYTES), new Uint8Array(bytes)) },
    ]);
  }
  mkdirSync(`${directory}.source`);
  await (
    await LevelStore.open({ directory: `${directory}.base`, ...IMPORT_STORE, mustExist: false })
  ).close();
  new PlanDirectories(dataDirectory).markComplete(ID);
  const status = {
    diskRoom: 0,
    openLeaderTerm: 1,
    get: (name: string) => (name === "diskRoom" ? status.diskRoom : 0),
  };
  const pieces = new Set<string>();
  const thread = {
    status,
    logger: recordingLogger(),
    barrier: { epoch: 1 },
    cache: { refresh: () => {}, read: () => ({}) },
    store: {
      get: () => undefined,
      keys: async ({ prefix }: { prefix: string }) => (prefix === "" ? [] : [...pieces]),
    },
    consensus: {
      propose: async (proposal: Proposal) => {
        for (const { key, value } of proposal.writes)
          if (value === undefined) pieces.delete(key);
          else if (key.startsWith(PIECES_PREFIX)) pieces.add(key);
        return propose(proposal);
      },
    },
    nextId: () => 1,
    monotonicMs: () => 0,
    logTimeMs: () => 0,
    pause: async () => {},
  };
  const service = new ImportService({
    thread,
    dataDirectory,
    maxEntryBytes: 5000,
    delivery: { isPossible: false, allReadPlans: true },
    record: { nodeId: "n1" },
  } as unknown as ImportServiceOptions);
  return { service, status, thread, directory, files: () => readdirSync(dataDirectory) };
}

test("a full disk gets back what a failed import has taken", async (t) => {
  const { service, status, files } = await aPlan(t, () => ({ kind: "not-leader" }) as Outcome);
  status.diskRoom = 1;
  await assert.rejects(
    service.finish(ID, {}, staysAuthorized),
    /not imported: the disk of node n1 .* is full/,
  );
  assert.deepEqual(files(), []);
});

test("the files go before the entries of the log, for whose deletion a full disk has no room", async (t) => {
  const filesAtDeletion: number[] = [];
  const { service, files } = await aPlan(t, ({ writes }) => {
    if (writes.every(({ value }) => value === undefined)) filesAtDeletion.push(files().length);
    return (
      writes[0]?.key === CLAIM_KEY ? { kind: "committed", version: 1 } : { kind: "not-leader" }
    ) as Outcome;
  });
  await assert.rejects(service.finish(ID, {}, staysAuthorized), /no longer the leader/);
  assert.deepEqual([filesAtDeletion.at(-1), files()], [0, []]);
});

test("an import is rejected before its switch if the new state cannot fit", async (t) => {
  const { service } = await aPlan(t, () => ({ kind: "committed", version: 1 }));
  using _disk = fakeFreeBytes(() => 1024 * 1024);
  await assert.rejects(service.finish(ID, {}, staysAuthorized), /not imported: .* needs 12 MiB more/);
});

test("an import stops when another node becomes the active one", async (t) => {
  const { service, status } = await aPlan(t, () => {
    status.openLeaderTerm = 2;
    return { kind: "committed", version: 1 };
  });
  await assert.rejects(service.finish(ID, {}, staysAuthorized), /another node became active; import again/);
});

test("an import is discarded if its caller loses access while the data is distributed", async (t) => {
  let isRevoked = false;
  const { service, files } = await aPlan(t, () => {
    isRevoked = true;
    return { kind: "committed", version: 1 };
  });
  const authorizeAgain = (): void => {
    if (isRevoked) throw new VaultError("permission_denied", "permission denied");
  };
  await assert.rejects(service.finish(ID, {}, authorizeAgain), /permission denied/);
  assert.deepEqual(files(), []);
});

const SMALL_BYTES = 10;
const neverProposed = (): never => assert.fail("nothing is proposed");

test("a small import is not applied after its client has disconnected", async (t) => {
  const { service } = await aPlan(t, neverProposed, SMALL_BYTES);
  await assert.rejects(service.finish(ID, { remainingMs: () => 0 }, staysAuthorized), /has disconnected/);
});

test("a small import is not applied on a full disk", async (t) => {
  const { service, status } = await aPlan(t, neverProposed, SMALL_BYTES);
  status.diskRoom = 1;
  await assert.rejects(service.finish(ID, {}, staysAuthorized), { code: "disk_full" });
});

test("an import stops after sealing, even if the node is unsealed again in the same term", async (t) => {
  const { service, thread } = await aPlan(t, () => {
    thread.barrier.epoch += 2;
    return { kind: "committed", version: 1 };
  });
  await assert.rejects(service.finish(ID, {}, staysAuthorized), { code: "sealed" });
});

test("a plan without its marker is not applied", async (t) => {
  const { service, directory } = await aPlan(t, neverProposed);
  rmSync(`${directory}.complete`);
  await assert.rejects(service.finish(ID, {}, staysAuthorized), /the plan is not complete/);
});

test("a missing file is not reported as another import", async (t) => {
  const { service, directory } = await aPlan(t, neverProposed);
  rmSync(`${directory}.source`, { recursive: true });
  await assert.rejects(service.finish(ID, {}, staysAuthorized), { code: "ENOENT" });
});
