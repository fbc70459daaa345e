// A second core that runs on the staged state, so that the regular code writes the imported records and no
// client sees them until the import commits.
import type { CoreResponse } from "#core/model/core-response.ts";
import { type CoreResources, createCoreResources } from "#core/pipeline/core-resources.ts";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { CHANGE_RING_BYTES, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import type { DryRun } from "./dry-run.ts";
import { type StagedRecords, StagedStore } from "./staged-store.ts";
import { WithoutEarlierImport } from "./without-earlier-import.ts";

export interface StagedCoreOptions {
  readonly thread: CoreResources;
  /** Receives the import's writes. */
  readonly staged: StagedRecords;
  /** Assembles a core from the given resources. */
  readonly assemble: (thread: CoreResources) => CoreServices;
  /** The record versions that earlier imports of the same server wrote. */
  readonly earlier: { readonly versions: ReadonlySet<number> } | undefined;
  /** The data beneath the staged records. Default: the live data. */
  readonly live?: KvReader;
}

/** Above all versions that the cluster reaches meanwhile; the switch replaces them anyway. */
const VERSIONS_AHEAD = 2 ** 40;
const NO_HEADERS = { get: () => undefined, names: () => [] };

/** Shared by all namespaces. */
interface Wiring {
  readonly thread: CoreResources;
  readonly parts: CoreServices;
  readonly store: StagedStore;
  readonly visible: WithoutEarlierImport;
  /** The filtered live data, set after a full import of this server. */
  readonly earlier: WithoutEarlierImport | undefined;
}

export class StagedCore {
  /** ID of the target namespace. */
  readonly namespace: string;
  /** With trailing slash; "": the root. */
  readonly namespacePath: string;
  readonly #wiring: Wiring;

  private constructor(wiring: Wiring, { id, path }: Pick<NamespaceRecord, "id" | "path">) {
    this.#wiring = wiring;
    this.namespace = id;
    this.namespacePath = path;
  }

  static of({
    thread,
    staged,
    assemble,
    earlier: found,
    live = thread.store,
  }: StagedCoreOptions): StagedCore {
    const visible = new WithoutEarlierImport(live, found?.versions ?? new Set());
    const earlier = found && visible;
    const changes = new SharedArrayBuffer(CHANGE_RING_BYTES);
    const store = new StagedStore({
      staged,
      live: visible,
      changes: new ChangeRingWriter(changes),
      monotonicMs: thread.monotonicMs,
      firstVersion: thread.status.get("appliedIndex") + thread.status.get("versionOffset") + VERSIONS_AHEAD,
      isWrittenHere: earlier && ((key) => earlier.isWrittenHere(key)),
      exists: earlier && ((key) => live.get(key) !== undefined),
    });
    const ofImport = createCoreResources({
      ...thread,
      memory: { ...thread.memory, changes },
      store,
      progress: { appliedIndex: () => 0, isApplying: () => false },
      consensus: store,
      rootKeyLost: () => {},
    });
    const wiring = { thread: ofImport, parts: assemble(ofImport), store, visible, earlier };
    return new StagedCore(wiring, { id: ROOT_NAMESPACE, path: "" });
  }

  /** The same core, targeting another namespace. */
  in(namespace: Pick<NamespaceRecord, "id" | "path">): StagedCore {
    return new StagedCore(this.#wiring, namespace);
  }

  get thread(): CoreResources {
    return this.#wiring.thread;
  }

  get parts(): CoreServices {
    return this.#wiring.parts;
  }

  /** Keys that the plan has read and depends on, in addition to those that it writes. */
  get dependencies(): Iterable<string> {
    return this.#wiring.store.dependencies;
  }

  /** Invalidates the plan if the record changes before the commit. */
  dependOn(key: string): void {
    this.#wiring.store.dependencies.add(key);
  }

  /** Whether this cluster has created or changed the record since the last full import. */
  isChangedHere(key: string): boolean {
    return this.#wiring.earlier?.isWrittenHere(key) === true;
  }

  /** Replaces these records too, although this cluster has changed them. Call with `replace`. */
  discard(keys: Iterable<string>): void {
    this.#wiring.earlier?.discard(keys);
  }

  /** Call after all requests. */
  async end(): Promise<void> {
    await this.#wiring.store.flush();
    for await (const keys of this.#wiring.visible.hidden()) await this.#wiring.store.deleteOthers(keys);
  }

  /** Replaces an earlier import's data below these prefixes: `end` deletes what is not rewritten. */
  replace(...prefixes: readonly string[]): void {
    this.#wiring.earlier?.hide(...prefixes);
    // Records that were read while they were visible must not be served from the cache.
    this.thread.cache.clear();
  }

  /** As `replace`, for all records below the prefixes, including those that this cluster wrote. */
  replaceWhole(...prefixes: readonly string[]): void {
    this.#wiring.visible.hideWhole(...prefixes);
    this.thread.cache.clear();
  }

  /**
   * Whether the writes since the last call have undone a change in this cluster.
   * @param wasImported the last import had the item, so creating it undoes a deletion
   * @param isDerived selects records whose changes do not count
   */
  takeOverwritten(wasImported = false, isDerived?: (key: string) => boolean): boolean {
    return this.#wiring.store.takeOverwritten(wasImported, isDerived);
  }

  /** Runs `work` and discards its writes. */
  dryRun(work: (run: DryRun) => Promise<void>): Promise<void> {
    return this.#wiring.store.dryRun(work);
  }

  run<T>(work: (transaction: Transaction) => T | Promise<T>) {
    return this.thread.transactor.run(work);
  }

  /** A request with all permissions, on the staged data only. @throws VaultError */
  async request(operation: Operation, path: string, parameters: JsonObject): Promise<CoreResponse> {
    const given = Object.entries(parameters).filter(([, value]) => value !== undefined);
    const request: Request = {
      id: randomUuid(),
      operation,
      path,
      namespace: this.namespace,
      namespacePath: this.namespacePath,
      parameters: new Map(given.map(([name, value]) => [name, new RawJson(utf8(JSON.stringify(value)))])),
      isImport: true,
      token: undefined,
      connection: { remoteAddress: "127.0.0.1", remotePort: 0 },
      headers: NO_HEADERS,
    };
    const { pipeline, tokens } = this.parts;
    this.thread.cache.refresh();
    const identify = () => tokens.importPrincipal(request, this.thread.logTimeMs());
    return pipeline.dispatch(request, { principal: identify(), identifyAgain: identify });
  }
}
