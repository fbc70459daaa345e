// A pod saves the configuration with which it serves, and starts from that copy if a changed one fails. The
// canary of a rollout does not, so that the rollout stops there (docs/decisions/rollouts.md).

import { existsSync } from "node:fs";
import type { LoadedConfig } from "#config/load-config.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { copyOf, credentialsIn, hasSameStanzas, isSame, withCredentials } from "./config-copy.ts";
import { SignedFile } from "./signed-file.ts";

/** The transit seal sends these to its address. */
const SEAL_TOKEN = /^(VAULT|BAO)_(TRANSIT_SEAL_)?TOKEN$/;

interface Saved {
  /** Of the StatefulSet. */
  readonly revision: string;
  readonly copy: HclObject;
  /** A MAC of the omitted credentials. New ones must not go to the addresses of the copy. */
  readonly credentials: string;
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
  /** Whether this start has `audit` stanzas that must prove to work. */
  readonly triesAudit: boolean;
  readonly #options: FallbackOptions;
  readonly #revision: string;
  /** `undefined`: this start cannot fall back. */
  readonly #saved: Saved | undefined;
  readonly #file: SignedFile | undefined;
  /** `undefined`: a reload has applied only a part of the files. */
  #inEffect: HclObject | undefined;
  /** What the file holds since the node serves. */
  #written: Saved | undefined;
  #hasServed = false;

  constructor(options: FallbackOptions) {
    this.#options = options;
    this.#revision = options.environment.COFFER_POD_REVISION ?? "";
    const { COFFER_SAVED_CONFIG: path, COFFER_SAVED_CONFIG_KEY_FILE: keyPath } = options.environment;
    this.#file = path && keyPath ? new SignedFile(path, keyPath) : undefined;
    const stored = this.#read();
    const saved =
      stored?.revision === this.#revision || !mayBeCanary(options.environment) ? stored : undefined;
    this.#saved = saved;
    const present = options.load();
    const failure = saved && failureOf(present, saved);
    const restored = failure === undefined ? undefined : this.#restore(present);
    // The cause may be temporary, so each failure counts for one start.
    if (saved?.failed) this.#write(() => ({ ...saved, failed: undefined }));
    this.reason = restored && failure;
    this.loaded = restored ?? present;
    this.#inEffect = this.loaded.tree;
    // Without a copy, only the canary gains from stopping.
    const isUntried = stored
      ? !hasSameStanzas("audit", this.loaded.tree, stored.copy)
      : this.#file !== undefined && mayBeCanary(options.environment);
    this.triesAudit = isUntried && Boolean(this.loaded.config?.auditDevices.length);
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
    if (hasSameStanzas("seal", tree, this.#saved.copy)) return undefined;
    return this.#restore(this.loaded)?.config;
  }

  /** @returns whether the next start will use the copy */
  noteFailure(reason: string): boolean {
    const copy = copyOf(this.loaded.tree);
    const saved = this.#saved;
    if (!saved || isSame(copy, saved.copy)) return false;
    return this.#write(() => ({ ...saved, failed: { copy, reason } })) !== undefined;
  }

  noteServing(): void {
    this.#hasServed = true;
    const tree = this.#inEffect;
    if (!tree) return;
    const revision = (this.reason !== undefined && this.#saved?.revision) || this.#revision;
    this.#written = this.#write((file) => ({
      revision,
      copy: copyOf(tree),
      credentials: file.mac(this.#credentialsOf(tree)),
    }));
    // An older copy could undo restrictions that are now in force.
    if (!this.#written && !(this.#saved && isSame(tree, this.#saved.copy))) this.#remove();
  }

  /** Call regularly: the key is usually that of a certificate, which is renewed while the node runs. */
  followKey(): void {
    if (!this.#written || !this.#inEffect) return;
    try {
      if (this.#file?.mac(this.#credentialsOf(this.#inEffect)) !== this.#written.credentials)
        this.noteServing();
    } catch {
      // The key may be missing while it is replaced.
    }
  }

  /** Call when a reload has applied some changes but not all, so that no copy matches what is in force. */
  notePartialReload(): void {
    this.#inEffect = undefined;
    this.#remove();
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
      const tree = withCredentials(this.#saved.copy, present.tree);
      if (this.#file?.mac(this.#credentialsOf(tree)) !== this.#saved.credentials)
        throw new Error("its credentials have changed");
      const restored = this.#options.load(tree);
      if (restored.errors[0]) throw new Error(formatProblem(restored.errors[0]));
      return restored;
    } catch (error) {
      this.#options.warn(`cannot use the saved configuration: ${(error as Error).message}`);
      return undefined;
    }
  }

  /** The prefix keeps this text's MAC from being valid for a file. */
  #credentialsOf(tree: HclObject): string {
    const variables = Object.entries(this.#options.environment).filter(([name]) => SEAL_TOKEN.test(name));
    return `credentials ${credentialsIn(tree)} ${JSON.stringify(variables.sort())}`;
  }

  #read(): Saved | undefined {
    return this.#attempt("read", (file) => (existsSync(file.path) ? JSON.parse(file.read()) : undefined));
  }

  #write(make: (file: SignedFile) => Saved): Saved | undefined {
    return this.#attempt("write", (file) => {
      const saved = make(file);
      file.write(JSON.stringify(saved));
      return saved;
    });
  }

  #remove(): void {
    this.#attempt("remove", (file) => file.remove());
  }

  /** No problem with the copy may stop a node. */
  #attempt<T>(verb: string, work: (file: SignedFile) => T): T | undefined {
    try {
      return this.#file && work(this.#file);
    } catch (error) {
      this.#options.warn(`cannot ${verb} ${this.#file?.path}: ${(error as Error).message}`);
      return undefined;
    }
  }
}

function mayBeCanary({ COFFER_CANARY_POD, VAULT_K8S_POD_NAME }: EnvironmentVariables): boolean {
  return !COFFER_CANARY_POD || COFFER_CANARY_POD === VAULT_K8S_POD_NAME;
}

function failureOf({ errors: [error], tree }: LoadedConfig, { failed }: Saved): string | undefined {
  if (error) return formatProblem(error);
  return failed && isSame(failed.copy, tree) ? failed.reason : undefined;
}
