// Paths that each node serves locally, even while sealed. They are routed without the encrypted mount table.
import type { Engine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { OpenMount, Route } from "../model/route.ts";
import { DEFAULT_MOUNT_CONFIG, type MountEntry, SYSTEM_MOUNT } from "../state/mount-entry.ts";
import { PathMatcher } from "./match-path.ts";

export const SYSTEM_ENTRY: MountEntry = {
  path: SYSTEM_MOUNT,
  kind: "secret",
  type: "system",
  uuid: "",
  accessor: "",
  description: "",
  options: null,
  local: false,
  sealWrap: false,
  externalEntropyAccess: false,
  config: DEFAULT_MOUNT_CONFIG,
};

export function systemEngine(paths: readonly AnyPath<unknown>[]): Engine {
  return { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined };
}

function openSystem(engine: Engine): OpenMount {
  return { entry: SYSTEM_ENTRY, stored: undefined, engine, instance: undefined };
}

export class NodeRoutes {
  readonly #matcher: PathMatcher<unknown>;
  readonly #mount: OpenMount;

  /** @param system all paths of `sys/` */
  constructor(system: Engine) {
    this.#matcher = new PathMatcher(system.paths);
    this.#mount = openSystem(system);
  }

  find(path: string): Route | undefined {
    if (!path.startsWith(SYSTEM_MOUNT)) return undefined;
    const relative = path.slice(SYSTEM_MOUNT.length);
    const match = this.#matcher.match(relative);
    return match?.path.runsOn === "asked" ? { mount: this.#mount, relative, match } : undefined;
  }
}
