// A core with one engine that works on real servers, and the paths of leases.
import { setTimeout } from "node:timers/promises";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "./a-core.ts";
import { connectOnlyTo } from "./connect-only-to.ts";
import type { MemoryStore } from "./memory-store.ts";
import type { TestCore } from "./test-core.ts";

const systemPaths = new WeakMap<TestCore, AnyPath<unknown>[]>();

/**
 * The engine's mount has the name of its type.
 * @param origins as `connectOnlyTo` takes them
 */
export async function engineCore(engine: AnyEngine, ...origins: readonly string[]): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, engine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: `${engine.type}/`, type: engine.type },
    ],
    egress: () => connectOnlyTo(origins),
  });
  serve(core, paths);
  // Other servers have clocks of their own.
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  return core;
}

/** Replaces a core from `engineCore` with one that has restored `store`. */
export async function restoredEngineCore(core: TestCore, store: MemoryStore): Promise<TestCore> {
  await core.node.turns.during(core.stopLeaderTasks());
  core.consensus.stepDown();
  const restored = await core.succeeded({ ...core.node.disk, store });
  serve(restored, systemPaths.get(core) ?? []);
  return restored;
}

/** The lease paths use the caches of one core, so a successor needs its own. */
function serve(core: TestCore, paths: AnyPath<unknown>[]): void {
  const { tokens, effectServices } = core.thread;
  const leases = leasePaths([effectServices.leases, tokens.leases]);
  paths.splice(0, paths.length, ...passwordPolicyPaths(), ...leases);
  systemPaths.set(core, paths);
  // A turn is a millisecond of the core's clock, and other servers need real ones.
  core.node.turns.onTurn(() => setTimeout(1));
}
