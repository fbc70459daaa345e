// Routes requests by the server's path declarations. No engine is opened.
import { ENGINES } from "#apps/server/engines/engine-list.ts";
import { coreDeclarations } from "#apps/server/request/core-declarations.ts";
import { EngineCatalog } from "#core/model/engine-catalog.ts";
import { MAX_MOUNT_SEGMENTS, type Route } from "#core/model/route.ts";
import { findDeclared } from "#core/model/tokenless-access.ts";
import { PathMatcher } from "#core/router/match-path.ts";
import { SYSTEM_ENTRY, systemEngine } from "#core/router/node-routes.ts";
import { prefixesOf } from "#lib/base/slashes.ts";
import type { Engine } from "#sdk/logical/engine.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { Operation } from "#sdk/logical/operation.ts";

/** The declared type of a mount whose routes are unknown, so that only the rules apply. */
export const PLUGIN = "plugin";

export interface Mount {
  /** With a trailing slash, relative to its namespace. "": an older Vault did not log it. */
  readonly path: string;
  readonly type: string;
}

export interface Target {
  readonly namespacePath: string;
  readonly path: string;
  readonly operation: Operation;
}

function kindOf(path: string): Engine["kind"] {
  return path.startsWith("auth/") ? "auth" : "secret";
}

export class Routes {
  /** The test files' mount types, by path with namespace. */
  readonly declared = new Map<string, string>();
  readonly #builtIn = new Map([["cubbyhole/", "cubbyhole"]]);
  readonly #catalog = new EngineCatalog();
  readonly #matchers = new Map<Engine, PathMatcher<unknown>>();

  constructor() {
    this.#catalog.add(ENGINES);
    for (const { path, type, paths } of coreDeclarations()) {
      this.#catalog.add([{ ...systemEngine(paths), kind: kindOf(path), type }]);
      this.#builtIn.set(path, type);
    }
  }

  engineOf({ path, type }: Mount): Engine | undefined {
    const version = /^kv-v([12])$/.exec(type)?.[1];
    const engine = this.#catalog.get(`${kindOf(path)}/${version ? "kv" : type}`);
    return engine?.forOptions?.(version ? { version } : {}) ?? engine;
  }

  /** The built-in or declared mount. */
  mountOf({ namespacePath, path }: Target): Mount | undefined {
    for (const prefix of prefixesOf(`${path}/`, MAX_MOUNT_SEGMENTS)) {
      const type = this.#builtIn.get(prefix) ?? this.declared.get(namespacePath + prefix);
      if (type !== undefined) return { path: prefix, type };
    }
    return undefined;
  }

  /** A log never has the KV version, and may lack the mount's path. Takes the first that fits the request. */
  completed(logged: Mount, target: Target): Mount {
    const { path, operation } = target;
    const paths = logged.path ? [logged.path] : prefixesOf(`${path}/`, MAX_MOUNT_SEGMENTS);
    const isKv = isKvType(logged.type);
    const fits = (mount: Mount): boolean => {
      const route = this.find(mount, path);
      if (!route?.match || !findDeclared(route, target)) return false;
      const { pattern, exists } = route.match.path;
      return !isKv || (!pattern.startsWith(":") && (operation !== "create" || exists !== undefined));
    };
    const candidates = paths.map((one) => ({ path: one, type: isKv ? "kv-v2" : logged.type }));
    return candidates.find(fits) ?? { path: paths[0] ?? "", type: logged.type };
  }

  /** `undefined`: Coffer has no such engine. */
  find(mount: Mount, path: string): Route | undefined {
    const engine = this.engineOf(mount);
    if (!engine) return undefined;
    const matcher = this.#matchers.get(engine) ?? new PathMatcher(engine.paths);
    this.#matchers.set(engine, matcher);
    const entry = { ...SYSTEM_ENTRY, path: mount.path, kind: engine.kind, type: engine.type };
    const relative = path.slice(mount.path.length);
    const match = matcher.match(relative);
    return { mount: { entry, engine, stored: undefined, instance: undefined }, relative, match };
  }
}

/** Why Coffer cannot serve the operation, whatever the policies allow. */
export function missingRoute(route: Route, operation: Operation): string | undefined {
  const isServed = findDeclared(route, { operation }) && !route.match?.path.isUnsupported;
  if (operation === "help" || isServed) return undefined;
  return `Coffer's ${route.mount.entry.type} mount lacks this ${route.match ? "operation" : "route"}`;
}

export const OPERATIONS: readonly Operation[] = [
  "read",
  "list",
  "scan",
  "create",
  "update",
  "patch",
  "delete",
  "recover",
  "help",
];
