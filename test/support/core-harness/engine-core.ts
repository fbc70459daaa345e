// A core with one engine that works on real servers, and the paths of leases.
import { setTimeout } from "node:timers/promises";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { passwordPolicyPaths } from "#core/policies/passwords/password-policy-paths.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "./a-core.ts";
import { connectOnlyTo } from "./connect-only-to.ts";
import type { TestCore } from "./test-core.ts";

/**
 * The engine's mount has the name of its type.
 * @param origins as `connectOnlyTo` takes them
 */
export async function engineCore(engine: AnyEngine, ...origins: readonly string[]): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = passwordPolicyPaths();
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, engine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: `${engine.type}/`, type: engine.type },
    ],
    egress: () => connectOnlyTo(origins),
  });
  const { tokens, effectServices } = core.thread;
  paths.push(...leasePaths([effectServices.leases, tokens.leases]));
  // A turn is a millisecond of the core's clock, and other servers need real ones.
  core.node.turns.onTurn(() => setTimeout(1));
  // They have clocks of their own.
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  return core;
}
