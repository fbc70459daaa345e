// Routes a request path to its mount, and opens the mount's engine on this thread. The router tries prefixes
// of increasing length. Mounts never overlap, so the first match is the only one.

import type { Engine } from "#sdk/logical/engine.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { EngineCatalog } from "../model/engine-catalog.ts";
import { MAX_MOUNT_SEGMENTS, type OpenMount, type Route } from "../model/route.ts";
import { engineKey, type MountEntry, mountKey, mountRecord } from "../state/mount-entry.ts";
import type { CachedRecord, StateCache } from "../state/state-cache.ts";
import { withStoredName } from "./lowercase-names.ts";
import { PathMatcher } from "./match-path.ts";

/** Maximum number of open engines per thread. The oldest one is closed, and reopened when needed. */
const MAX_OPEN = 4096;

export interface RouterOptions {
  cache: StateCache;
  catalog: Pick<EngineCatalog, "get">;
  contextOf(entry: MountEntry): MountContext;
}

interface Opened {
  /** Of the mount's record. */
  version: number;
  context: MountContext;
  mount: OpenMount;
}

export class Router {
  readonly #options: RouterOptions;
  readonly #matchers = new Map<Engine, PathMatcher<unknown>>();
  readonly #open = new Map<string, Opened>();

  constructor(options: RouterOptions) {
    this.#options = options;
    // A restore can reuse a version, and no engine may keep keys across a seal. Closes at once, since the
    // path of a moved or disabled mount may never be requested again.
    options.cache.onChange("mount", (key) => {
      for (const changed of key === undefined ? this.#open.keys() : [key]) this.#close(changed);
    });
  }

  find(namespace: string, path: string): Route | undefined {
    const mount = this.findMount(namespace, path);
    if (!mount) return undefined;
    // A request for the mount itself may omit the trailing slash.
    const relative = path.slice(mount.entry.path.length);
    return withStoredName(
      { mount, relative, match: this.#matcherOf(mount.engine).match(relative) },
      this.#options.cache,
    );
  }

  findMount(namespace: string, path: string): OpenMount | undefined {
    let end = path.indexOf("/");
    for (let count = 1; end >= 0 && count <= MAX_MOUNT_SEGMENTS; count++) {
      const key = mountKey(namespace, path.slice(0, end + 1));
      const record = this.#options.cache.read(mountRecord, key);
      if (record.value) return isServing(record.value) ? this.#opened(key, record) : undefined;
      this.#close(key);
      end = path.indexOf("/", end + 1);
    }
    return path.endsWith("/") ? undefined : this.findMount(namespace, `${path}/`);
  }

  /** The mount at exactly `path`, even while it is being disabled or moved, so that leases can be revoked. */
  findClosing(namespace: string, path: string): OpenMount | undefined {
    const key = mountKey(namespace, path);
    return this.#opened(key, this.#options.cache.read(mountRecord, key));
  }

  #opened(key: string, record: CachedRecord<MountEntry>): OpenMount | undefined {
    const open = this.#open.get(key);
    // A record that was only evicted keeps its engine: reopening it would lose its connections.
    if (open?.version === record.version) return open.mount;
    const entry = record.value;
    const declared = entry && this.#options.catalog.get(engineKey(entry));
    if (!entry || !declared) return undefined;
    const engine = declared.forOptions?.(entry.options ?? {}) ?? declared;
    this.#close(key);
    const context = this.#options.contextOf(entry);
    const instance = engine.open(context);
    const mount = { entry, stored: { key, version: record.version }, engine, instance };
    this.#open.set(key, { version: record.version, context, mount });
    if (this.#open.size > MAX_OPEN) this.#forgetOldest();
    return mount;
  }

  #forgetOldest(): void {
    const oldest = this.#open.keys().next();
    if (!oldest.done) this.#close(oldest.value);
  }

  #close(key: string): void {
    const open = this.#open.get(key);
    if (!open) return;
    this.#open.delete(key);
    open.context.egress.close();
  }

  #matcherOf(engine: Engine): PathMatcher<unknown> {
    const known = this.#matchers.get(engine);
    if (known) return known;
    const matcher = new PathMatcher(engine.paths);
    this.#matchers.set(engine, matcher);
    return matcher;
  }
}

function isServing({ isMoving, isClosing }: MountEntry): boolean {
  return !isMoving && !isClosing;
}
