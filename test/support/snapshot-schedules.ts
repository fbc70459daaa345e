// Snapshot schedules on an in-process core with a manual clock and real directories.
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { serverCloudAccess } from "#apps/server/request/own-cloud-identity.ts";
import type { LoadedSnapshot } from "#backup/loaded/loaded-record.ts";
import { scheduledSnapshots } from "#backup/schedule/open-storage.ts";
import { schedulePaths } from "#backup/schedule/schedule-paths.ts";
import { type SchedulesOptions, SnapshotSchedules } from "#backup/schedule/snapshot-schedules.ts";
import type { SnapshotFiles } from "#cluster/membership/network/snapshot-files.ts";
import { NO_AUDIT } from "#core/model/audit-log.ts";
import { systemEngine } from "#core/router/node-routes.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { cloudContext } from "./cloud-context.ts";
import { aCore } from "./core-harness/a-core.ts";
import type { TestCore } from "./core-harness/test-core.ts";
import { archiveOf, contentOf, filesAround, inChunks, storedRecord } from "./snapshot-archive.ts";

export const CONFIG = "sys/storage/raft/snapshot-auto/config";
export const STATUS = "sys/storage/raft/snapshot-auto/status";
export const HOUR = 3600;
export const archive = archiveOf(
  filesAround(contentOf([storedRecord("logical/root/a", new Uint8Array(50_000))])),
);

export interface LeaderOptions extends Partial<SchedulesOptions> {
  /** What its snapshots contain. */
  readonly content?: () => AsyncIterable<Uint8Array>;
}

/** Call once per test file: the directory is removed after its tests. */
export function scheduleFixture() {
  const folder = mkdtempSync(join(tmpdir(), "coffer-schedules-"));
  after(() => rmSync(folder, { recursive: true }));
  const dataDirectory = join(folder, "data");
  return {
    folder,
    scheduling: (
      loaded: Parameters<typeof schedulePaths>[1] = { present: undefined, problemOf: () => "" },
    ): Promise<TestCore> =>
      aCore({
        engines: [systemEngine(schedulePaths(dataDirectory, loaded))],
        mounts: [{ path: "sys/", type: "system" }],
      }),
    leading: (core: TestCore, options: LeaderOptions = {}) => leader(core, dataDirectory, options),
    inFolder: (name: string, more: object = {}) => ({
      interval: "1h",
      storage_type: "local",
      local_max_space: 10_000_000,
      path_prefix: join(folder, name),
      ...more,
    }),
    filesIn: (name: string) => readdirSync(join(folder, name)).sort(),
  };
}

function leader(core: TestCore, dataDirectory: string, options: LeaderOptions) {
  const { content = () => inChunks(archive) } = options;
  const loads: string[] = [];
  let present: LoadedSnapshot | undefined;
  const loaded = {
    get present() {
      return present;
    },
    ageMsOf: ({ createdMs }: LoadedSnapshot) => core.clock.wallMs() - createdMs,
    problemOf: () => "",
    async load(copied: AsyncIterable<Uint8Array>, source: LoadedSnapshot["source"]) {
      await readArchive(copied);
      if (loads.length === 2) throw new Error("a snapshot is already loaded: unload it first");
      loads.push(source?.url ?? "");
      const createdMs = core.clock.wallMs();
      present = { id: `${loads.length}`, node: "one", createdMs, expiresMs: createdMs + 1, source };
      return present;
    },
  };
  const failed: string[] = [];
  const scheduled = scheduledSnapshots(
    dataDirectory,
    serverCloudAccess(cloudContext(() => core.clock.wallMs())),
  );
  const own: SnapshotFiles = {
    list: async (name) =>
      (await core.thread.transactor.run((transaction) => scheduled.list({ transaction }, name))).result,
    open: () => inChunks(archive),
  };
  const schedules = new SnapshotSchedules({
    thread: {
      store: core.store,
      barrier: core.thread.barrier,
      transactor: core.thread.transactor,
      logTimeMs: () => core.clock.logTimeMs(),
      monotonicMs: () => core.clock.monotonicMs(),
      pause: core.clock.pause,
    },
    snapshots: {
      ticket: async () => 1,
      save: async () => ReadableStream.from(content()) as ReadableStream<Uint8Array>,
    },
    dataDirectory,
    cloud: serverCloudAccess(cloudContext(() => core.clock.wallMs())),
    meter: {
      saved: () => {},
      rotated: () => {},
      failed: (name) => failed.push(name),
      show: () => {},
    },
    logger: core.logger,
    freeBytes: async () => 10_000_000_000,
    probeSeal: async () => undefined,
    loaded,
    audit: NO_AUDIT,
    places: { self: "one", nodes: () => ["one"], filesOf: () => own },
    nodeId: "one",
    lineageId: () => "production",
    ...options,
  });
  const look = (signal = new AbortController().signal) => core.node.turns.during(schedules.takeDue(signal));
  return { look, failed, loads, schedules, own };
}
