// Records of a real Vault 2.0.1, read at its sys/raw, on their way into a mount of a core.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { utf8 } from "#lib/base/bytes.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { parseServerVersion } from "#sdk/logical/server-version.ts";
import type {
  ImportedMount,
  ImportViews,
  VaultLease,
  VaultMountData,
  VaultRecord,
} from "#sdk/logical/vault-import.ts";
import { aCore } from "./core-harness/a-core.ts";
import { connectOnlyTo } from "./core-harness/connect-only-to.ts";
import type { TestCore } from "./core-harness/test-core.ts";

type Records = Readonly<Record<string, VaultRecord>>;

/** @param records by their names below the mount. @returns a core with the mount at `old/` or `auth/old/`, and what stays behind */
export async function imported(
  engine: AnyEngine,
  records: Records,
  { serverVersion = "vault-2.0.1", servers = [] as string[] } = {},
): Promise<{
  core: TestCore;
  left: string[];
  stopped: string[];
  warned: string[];
  mount: ImportedMount;
  again(now: Records): Promise<void>;
}> {
  const folder = engine.kind === "auth" ? "auth/old/" : "old/";
  let change: ((views: ImportViews) => unknown) | undefined;
  const changePath = definePath<unknown>()({
    pattern: "change-of-the-import",
    summary: "Writes to the mount's storage.",
    operations: { update: writes((_mount, call) => void change?.(call)) },
  });
  const open = { ...engine, paths: [...engine.paths, changePath] };
  const core = await aCore({
    engines: [open],
    mounts: [
      { path: "identity/", type: "identity" },
      { path: folder, type: engine.type },
    ],
    egress: () => connectOnlyTo(servers),
  });
  const left: string[] = [];
  const stopped: string[] = [];
  const warned: string[] = [];
  const mount = {
    data: dataOf(records),
    serverRules: engine.vaultImport?.serverRules?.(parseServerVersion(serverVersion) ?? assert.fail()),
    async write(path: string, parameters: Record<string, unknown>) {
      const { status, errors } = await core.post(folder + path, parameters);
      assert.ok(status < 300, `${path}: ${errors.join()}`);
    },
    async change(work: (views: ImportViews) => unknown) {
      let result: unknown;
      change = (views) => {
        result = work(views);
      };
      // As in a real import, which takes its time.
      core.clock.advanceMs(5);
      await mount.write("change-of-the-import", {});
      return result;
    },
    imported: () => {},
    removed: () => {},
    skipped: (what: string) => void left.push(what),
    warning: (path: string) => void warned.push(path),
    stop: (path: string) => void stopped.push(path),
  } as unknown as ImportedMount;
  await engine.vaultImport?.fill(mount);
  let last = records;
  /** An incremental import, for engines that take changes. */
  const again = async (now: Records): Promise<void> => {
    await engine.vaultImport?.fill({ ...mount, data: dataOf(now, last) });
    last = now;
  };
  return { core, left, stopped, warned, mount, again };
}

/** Whether the engine would renew a lease of the old server. @param internal the lease's internal data */
export function isRenewable(
  engine: AnyEngine,
  mount: ImportedMount,
  type: string,
  internal: VaultRecord,
): Promise<boolean> {
  const lease = engine.vaultImport?.lease?.(type, internal, {} as VaultLease) ?? assert.fail();
  const secret = engine.secrets?.find(({ name }) => name === lease.secret);
  assert.ok(secret?.isExternal);
  return mount.change(({ cachedStorage }) => {
    try {
      secret.terms?.(undefined as never, lease.internal, cachedStorage);
      return true;
    } catch (error) {
      assert.match(String(error), /not renewing/);
      return false;
    }
  });
}

function dataOf(records: Records, former: Records = {}): VaultMountData {
  const below = (prefix: string, all = records) =>
    Object.entries(all).flatMap(([name, record]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), record] as const] : [],
    );
  return {
    json: (name) => records[name],
    bytes: (name) => records[name],
    formerJson: (name) => former[name],
    hasChanged: async () => true,
    async *names(prefix) {
      for (const [name] of below(prefix)) yield name;
    },
    async *records(prefix, names) {
      yield* below(prefix).filter(([name]) => names?.has(name) !== false);
    },
    async *changes(prefix) {
      for (const [name, record] of below(prefix, { ...former, ...records })) {
        const key = prefix + name;
        if (!isDeepStrictEqual(records[key], former[key]))
          yield { name, value: utf8(JSON.stringify(record)), isGone: !(key in records) };
      }
    },
  };
}
