import { systemEngine } from "#core/router/node-routes.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore, type CoreOptions } from "./a-core.ts";
import type { TestCore } from "./test-core.ts";

/** A core that serves `paths` below `sys/`. */
export function aSystem(paths: readonly AnyPath<unknown>[], options: CoreOptions = {}): Promise<TestCore> {
  return aCore({
    ...options,
    engines: [systemEngine(paths), ...(options.engines ?? [])],
    mounts: [{ path: "sys/", type: "system" }, ...(options.mounts ?? [])],
  });
}
