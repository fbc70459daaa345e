// The engines and auth methods that can be mounted, by type. Existing mounts may use a former type name.
import type { AnyEngine } from "#sdk/logical/engine.ts";

export type EngineNames = Pick<AnyEngine, "kind" | "type" | "formerType" | "databases" | "isBuiltIn">;

/** An engine that is loaded on first use, because most clusters mount only a few types. */
export interface ListedEngine extends EngineNames {
  /** Content types of its raw bodies. */
  readonly rawBodies?: readonly string[];
  readonly load: () => AnyEngine;
}

export class EngineCatalog {
  readonly #engines = new Map<string, AnyEngine | ListedEngine>();

  add(engines: Iterable<AnyEngine | ListedEngine>): void {
    for (const engine of engines) {
      const { kind, type, formerType = type } = engine;
      for (const name of [type, formerType]) this.#engines.set(`${kind}/${name}`, engine);
    }
  }

  /** @param key kind and type, or that of a mount (`engineKey`) */
  get(key: string): AnyEngine | undefined {
    const found = this.#engines.get(key);
    if (!found || !("load" in found)) return found;
    const engine = found.load();
    this.#engines.set(key, engine);
    return engine;
  }
}
