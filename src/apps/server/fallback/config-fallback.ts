// A pod saves the configuration with which it serves, and starts from that copy if it cannot start with its
// files (docs/decisions/rollouts.md).

import { existsSync } from "node:fs";
import type { LoadedConfig } from "#config/load-config.ts";
import type { HclObject } from "#lib/base/hcl/ast.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import { copyOf, credentialsIn, isSame, onlySeals, withoutJoinList } from "./config-copy.ts";
import { planStart, type Saved, whyNotStart } from "./plan-start.ts";
import { SignedFile } from "./signed-file.ts";

/** The transit seal sends these to its address. */
const SEAL_TOKEN = /^(VAULT|BAO)_(TRANSIT_SEAL_)?TOKEN$/;
/** External storage may only be absent, and the copy may name other storage. */
const STORAGE_FAILURE = /^storage \w+: /;

interface FallbackOptions {
  readonly environment: EnvironmentVariables;
  /** Loads the tree, or else the configuration files. */
  readonly load: (tree?: HclObject) => LoadedConfig;
  readonly warn: (message: string) => void;
}

/** `failed`: they are valid, but this node's last start with them failed. */
export type FilesState = "in-effect" | "invalid" | "failed" | "changed";

export class ConfigFallback {
  readonly isEnabled: boolean;
  /** Whether an earlier process has saved a configuration. */
  readonly wasSaved: boolean;
  /** The configuration to start with. */
  readonly loaded: LoadedConfig;
  /** Why the configuration files are not used, if they are not. */
  reason: string | undefined;
  readonly #options: FallbackOptions;
  readonly #file: SignedFile | undefined;
  /** What the file held at the start. */
  readonly #saved: Saved | undefined;
  /** `undefined`: a reload has applied only a part of the files. */
  #inEffect: HclObject | undefined;
  /** What the file holds since the node serves. */
  #written: Saved | undefined;
  #hasServed = false;

  constructor(options: FallbackOptions) {
    this.#options = options;
    const { COFFER_SAVED_CONFIG: path, COFFER_SAVED_CONFIG_KEY_FILE: keyPath } = options.environment;
    this.isEnabled = Boolean(path);
    this.#file = path && keyPath ? new SignedFile(path, keyPath) : undefined;
    const saved = this.#read();
    this.#saved = saved;
    const { loaded, reason, copyFault } = planStart(options.load(), saved, {
      load: options.load,
      credentialsOf: (tree) => this.#file?.mac(this.#credentialsOf(tree)),
    });
    if (copyFault !== undefined) options.warn(`cannot use the saved configuration: ${copyFault}`);
    // The cause may be temporary, so each failure counts for one start.
    if (saved?.failed) this.#write(() => ({ ...saved, failed: undefined }));
    this.reason = reason;
    this.loaded = loaded;
    this.#inEffect = this.loaded.tree;
    // Even a copy that cannot be verified shows that the node has served.
    this.wasSaved = Boolean(path && existsSync(path));
  }

  get failures(): number {
    return this.#saved?.failures ?? 0;
  }

  /** Reads the files again. If they match what is in effect, as after a rollback, the fallback ends. */
  compareFiles(): FilesState {
    const files = this.readFiles();
    if (!files?.config) return "invalid";
    if (this.#isInEffect(files)) {
      if (this.reason !== undefined) this.noteReload(files);
      return "in-effect";
    }
    return this.#saved && whyNotStart(files, this.#saved) !== undefined ? "failed" : "changed";
  }

  /** The join list is only used by a node without data, so scaling needs no restart. */
  hasChangedFiles(): boolean {
    const files = this.readFiles();
    return files !== undefined && !this.#isInEffect(files, withoutJoinList);
  }

  hasChangedSeals(files: LoadedConfig): boolean {
    return !this.#isInEffect(files, onlySeals);
  }

  noteFailure(reason: string): void {
    const copy = copyOf(this.loaded.tree);
    const saved = this.#saved;
    if (!saved || isSame(copy, saved.copy) || STORAGE_FAILURE.test(reason)) return;
    this.#write(() => ({ ...saved, failed: { copy, reason }, failures: this.failures + 1 }));
  }

  noteServing(): void {
    this.#hasServed = true;
    const tree = this.#inEffect;
    if (!tree) return;
    this.#written = this.#write((file) => ({
      copy: copyOf(tree),
      credentials: file.mac(this.#credentialsOf(tree)),
      failures: this.reason === undefined ? 0 : this.failures,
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

  /** A node that lacks descriptors to read them must keep running. */
  readFiles(): LoadedConfig | undefined {
    try {
      return this.#options.load();
    } catch {
      return undefined;
    }
  }

  #isInEffect({ tree }: LoadedConfig, partOf = (all: HclObject) => all): boolean {
    if (this.#inEffect === undefined) return false;
    const [files, inEffect] = [partOf(tree), partOf(this.#inEffect)];
    return isSame(files, inEffect) && credentialsIn(files) === credentialsIn(inEffect);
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
