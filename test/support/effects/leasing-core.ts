// A core with engines that make accounts, and the paths of leases, mounts and namespaces.

import { pausePath } from "#core/jobs/pause-path.ts";
import { irrevocablePaths, releasePath } from "#core/leases/irrevocable-paths.ts";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { mountPaths } from "#core/mounts/mount-paths.ts";
import { MountUpgrade } from "#core/mounts/mount-upgrade.ts";
import { placeBelow } from "#core/mounts/namespaces/locate.ts";
import { namespacePaths } from "#core/mounts/namespaces/namespace-paths.ts";
import { remountPaths } from "#core/mounts/remount-paths.ts";
import { isPaused } from "#core/state/pause-record.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

export interface LeasingCore {
  core: TestCore;
  /** The core after a kill and a new start. */
  restart(core: TestCore): Promise<TestCore>;
}

export async function leasingCore({
  engines = [],
  mounts = [],
  ...options
}: CoreOptions): Promise<LeasingCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    ...options,
    engines: [system, ...engines],
    mounts: [{ path: "sys/", type: "system" }, ...mounts],
  });
  const connect = ({ thread, node, store }: TestCore): void => {
    const { tokens, effectServices, mounts, removal, jobs, move, namespaceRemoval, cache } = thread;
    const ofAllNamespaces = [
      ...leasePaths([effectServices.leases, tokens.leases], () => isPaused({ ...node, store })),
      ...irrevocablePaths(effectServices.leases),
      ...mountPaths({ mounts, removal, upgrade: new MountUpgrade(mounts, jobs) }),
      ...remountPaths({ mounts, move, placeOf: (request, path) => placeBelow(cache, request, path) }),
      ...namespacePaths({
        cache: thread.cache,
        mounts,
        removal: namespaceRemoval,
        seedPolicies: () => {},
      }),
    ].map((path) => ({ ...path, inNamespaces: true as const }));
    paths.splice(
      0,
      paths.length,
      ...ofAllNamespaces,
      releasePath(effectServices.effectsOwner),
      pausePath(node.status),
    );
  };
  connect(core);
  return {
    core,
    async restart(before) {
      const after = await before.restarted();
      connect(after);
      return after;
    },
  };
}
