// A pod saves the configuration with which it serves, and starts from that copy if a changed one fails. The
// canary of a rollout does not, so that the rollout stops there (docs/decisions/rollouts.md).
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import type { LoadedConfig } from "#config/load-config.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { copyOf, isSame, sealsIn, withCredentials } from "./config-copy.ts";

interface Saved {
  /** Of the StatefulSet. */
  readonly revision: string;
  readonly copy: HclObject;
  /** A valid configuration with which the previous start failed. */
  readonly failed?: { readonly copy: HclObject; readonly reason: string } | undefined;
}

interface FallbackOptions {
  readonly environment: EnvironmentVariables;
  /** Loads the tree, or else the configuration files. */
  readonly load: (tree?: HclObject) => LoadedConfig;
  readonly warn: (message: string) => void;
}

export class ConfigFallback {
  /** The configuration to start with. */
  readonly loaded: LoadedConfig;
  /** Why the configuration files are not used, if they are not. */
  reason: string | undefined;
  readonly #options: FallbackOptions;
  readonly #revision: string;
  /** `undefined`: this start cannot fall back. */
  readonly #saved: Saved | undefined;
  #inEffect: HclObject;
  #hasServed = false;

  constructor(options: FallbackOptions) {
    this.#options = options;
    this.#revision = options.environment.COFFER_POD_REVISION ?? "";
    const saved = this.#read();
    this.#saved = saved;
    const present = options.load();
    const failure = saved && failureOf(present, saved);
    const restored = failure === undefined ? undefined : this.#restore(present);
    // The cause may be temporary, so each failure counts for one start.
    if (saved?.failed) this.#write({ ...saved, failed: undefined });
    this.reason = restored && failure;
    this.loaded = restored ?? present;
    this.#inEffect = this.loaded.tree;
  }

  /** Whether the node runs with its copy, and the files still differ from it. */
  get isActive(): boolean {
    if (this.reason === undefined || !this.#saved) return false;
    const { config, tree } = this.#options.load();
    return !config || !isSame(tree, this.#saved.copy);
  }

  /** The saved configuration, if this start tries other seals without a seal migration. */
  withOtherSeals(): ServerConfig | undefined {
    const { config, tree } = this.loaded;
    if (!this.#saved || config?.formerSeals.length !== 0) return undefined;
    if (isSame(sealsIn(tree), sealsIn(this.#saved.copy))) return undefined;
    return this.#restore(this.loaded)?.config;
  }

  /** @returns whether the next start will use the copy */
  noteFailure(reason: string): boolean {
    const copy = copyOf(this.loaded.tree);
    if (!this.#saved || isSame(copy, this.#saved.copy)) return false;
    return this.#write({ ...this.#saved, failed: { copy, reason } });
  }

  noteServing(): void {
    this.#hasServed = true;
    if (this.reason === undefined) this.#write({ revision: this.#revision, copy: copyOf(this.#inEffect) });
  }

  /** Call when a reload has put the whole configuration into effect. */
  noteReload({ tree }: LoadedConfig): void {
    this.#inEffect = tree;
    this.reason = undefined;
    if (this.#hasServed) this.noteServing();
  }

  #restore(present: LoadedConfig): LoadedConfig | undefined {
    if (!this.#saved) return undefined;
    try {
      const restored = this.#options.load(withCredentials(this.#saved.copy, present.tree));
      if (restored.errors[0]) throw new Error(formatProblem(restored.errors[0]));
      return restored;
    } catch (error) {
      this.#options.warn(`cannot use the saved configuration: ${(error as Error).message}`);
      return undefined;
    }
  }

  #read(): Saved | undefined {
    const { COFFER_SAVED_CONFIG: path, COFFER_CANARY_POD, VAULT_K8S_POD_NAME } = this.#options.environment;
    if (!path) return undefined;
    try {
      const saved: Saved = JSON.parse(readFileSync(path, "utf8"));
      const mayBeCanary = !COFFER_CANARY_POD || COFFER_CANARY_POD === VAULT_K8S_POD_NAME;
      if (mayBeCanary && saved.revision !== this.#revision) return undefined;
      // Copying throws if the tree is malformed.
      return { ...saved, copy: copyOf(saved.copy) };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code !== "ENOENT") this.#options.warn(`cannot read ${path}: ${message}`);
      return undefined;
    }
  }

  #write(saved: Saved): boolean {
    const path = this.#options.environment.COFFER_SAVED_CONFIG;
    if (!path) return false;
    try {
      writeFileSync(`${path}.new`, JSON.stringify(saved), { mode: 0o600, flush: true });
      renameSync(`${path}.new`, path);
      return true;
    } catch (error) {
      this.#options.warn(`cannot save the configuration: ${(error as Error).message}`);
      return false;
    }
  }
}

function failureOf({ errors: [error], tree }: LoadedConfig, { failed }: Saved): string | undefined {
  if (error) return formatProblem(error);
  return failed && isSame(failed.copy, tree) ? failed.reason : undefined;
}
