// The running operator: watches resources and Secrets of its namespaces, with a worker for each resource.
import { Limiter, pause } from "#apps/agent/process/backoff.ts";
import type { Logger } from "#lib/base/logger.ts";
import { SavedSessions } from "./access/saved-sessions.ts";
import type { ServerAccess } from "./access/server-access.ts";
import { ServerSessions } from "./access/server-sessions.ts";
import {
  REFERENCE_KINDS,
  type ReferenceKind,
  type References,
  SYNCED_KINDS,
  type SyncedKind,
  WORKED_KINDS,
  type WorkedKind,
  workedKindOf,
} from "./cluster/kinds.ts";
import { type ClusterClient, type KubernetesObject, type ResourceKind, SECRETS } from "./cluster/objects.ts";
import { keyOf, ResourceWatch, type WatchOptions } from "./cluster/resource-watch.ts";
import { belongsToOtherInstance, type LegacySettings } from "./legacy/legacy-settings.ts";
import { SyncWorker, type WorkerTools } from "./sync-worker.ts";
import { Reporter } from "./target/report.ts";
import { OWNER_LABELS } from "./target/target-of.ts";

export interface OperatorOptions {
  readonly cluster: ClusterClient;
  /** Namespaces to watch. Empty: all. */
  readonly namespaces: readonly string[];
  readonly ownNamespace: string;
  /** For resources that do not specify a server. */
  readonly defaultServer: Pick<ServerAccess, "address" | "tls">;
  readonly legacy: LegacySettings;
  /** False while another operator may be working. */
  readonly isLeading: () => boolean;
  readonly logger: Logger;
}

const MAX_CONCURRENT = 16;
/** A longer sync, as with an unresponsive server, frees its slot so that others need not wait. */
const COUNTED_MS = 1000;

type AnyWatch = ResourceWatch<KubernetesObject>;
type OnChange = WatchOptions<KubernetesObject>["onChange"];

export class Operator implements Disposable, References {
  readonly ownNamespace: string;
  readonly #options: OperatorOptions;
  readonly #references = new Map<ReferenceKind, readonly AnyWatch[]>();
  readonly #watches: AnyWatch[] = [];
  /** Watches of the Secrets that operators created. */
  readonly #secrets: AnyWatch[] = [];
  readonly #workers = new Map<string, SyncWorker>();
  readonly #tools: WorkerTools;
  #hasEnded = false;

  constructor(options: OperatorOptions) {
    const { cluster, ownNamespace, defaultServer, legacy, isLeading, logger } = options;
    this.#options = options;
    this.ownNamespace = ownNamespace;
    const sources = { cluster, references: this, defaultServer, legacy };
    this.#tools = {
      ...sources,
      sessions: new ServerSessions(new SavedSessions(sources, logger), logger),
      reporter: new Reporter(cluster, logger),
      limiter: new Limiter(MAX_CONCURRENT, COUNTED_MS),
      isLeading,
      secretsOf: (owner) => this.#secretsOf(owner),
      logger,
    };
  }

  /** Resolves when all resources are listed, or when the operator has stopped. */
  async start(): Promise<void> {
    const { namespaces, logger } = this.#options;
    // Referenced resources first: without them the others would briefly be rejected.
    let isListed = false;
    const withOwn = namespaces.length === 0 ? [] : [...new Set([...namespaces, this.ownNamespace])];
    for (const name of Object.keys(REFERENCE_KINDS) as ReferenceKind[]) {
      // A new status does not matter here, and other operators write it.
      const onChange: OnChange = (object, present, before) => {
        if (isListed) this.#access(name, object, present);
        if (!present || object.metadata.generation !== before?.metadata.generation) this.#resyncAll();
      };
      this.#references.set(name, this.#watch(REFERENCE_KINDS[name], withOwn, { onChange }));
    }
    await Promise.all(this.#watches.map(({ listed }) => listed));
    if (this.#hasEnded) return;
    isListed = true;
    for (const name of this.#references.keys())
      for (const object of this.list(name)) this.#access(name, object, true);
    for (const name of Object.keys(SYNCED_KINDS) as SyncedKind[]) {
      const onChange = (object: KubernetesObject, present: boolean) => this.#resource(name, object, present);
      this.#watch(SYNCED_KINDS[name], namespaces, { onChange });
    }
    for (const label of Object.values(OWNER_LABELS)) {
      const onChange: OnChange = (...change) => this.#secret(...change);
      const some = { onChange, labelSelector: label, isMetadataOnly: true } as const;
      this.#secrets.push(...this.#watch(SECRETS, namespaces, some));
    }
    await Promise.all(this.#watches.map(({ listed }) => listed));
    logger.info("syncing Secrets", { resources: this.#workers.size });
  }

  find(kind: ReferenceKind, name: string, namespace?: string): KubernetesObject | undefined {
    for (const watch of this.#references.get(kind) ?? []) {
      const found = watch.find(name, namespace);
      if (found) return found;
    }
    return undefined;
  }

  list(kind: ReferenceKind): readonly KubernetesObject[] {
    return (this.#references.get(kind) ?? []).flatMap((watch) => [...watch.objects]);
  }

  /**
   * Starts no more syncs and waits for those in flight, whose new credentials would otherwise be lost.
   * @param limitMs the maximum wait
   */
  async finish(limitMs: number): Promise<void> {
    const done = new AbortController();
    void this.#finishAll().then(() => done.abort());
    await pause(limitMs, done.signal);
    if (!done.signal.aborted) this.#options.logger.warn("stopped before all resources were synced");
  }

  [Symbol.dispose](): void {
    this.#endWatches();
    // Closed before the workers, which would otherwise delete the saved credentials.
    this.#tools.sessions[Symbol.dispose]();
    for (const worker of this.#workers.values()) worker[Symbol.dispose]();
    this.#workers.clear();
  }

  async #finishAll(): Promise<void> {
    // Issuing a certificate may take seconds. Other resources keep syncing meanwhile.
    const slow = this.#workers.values().filter(({ isRunning }) => isRunning);
    await Promise.all(slow.map((worker) => worker.finish()));
    this.#endWatches();
    await Promise.all(this.#workers.values().map((worker) => worker.finish()));
    await this.#tools.sessions.allSaved();
  }

  #endWatches(): void {
    this.#hasEnded = true;
    for (const watch of this.#watches) watch[Symbol.dispose]();
  }

  #watch(
    kind: ResourceKind,
    namespaces: readonly string[],
    more: {
      readonly onChange: OnChange;
      readonly labelSelector?: string;
      readonly isMetadataOnly?: true;
    },
  ): readonly AnyWatch[] {
    const { cluster: client, logger } = this.#options;
    const places = namespaces.length === 0 || kind.isClusterScoped ? [undefined] : namespaces;
    const watches = places.map(
      (namespace) => new ResourceWatch({ client, kind, namespace, logger, ...more }),
    );
    for (const watch of watches) watch.start();
    this.#watches.push(...watches);
    return watches;
  }

  #access(kind: ReferenceKind, object: KubernetesObject, present: boolean): void {
    if (kind in WORKED_KINDS) this.#resource(kind as WorkedKind, object, present);
  }

  #resource(kind: WorkedKind, object: KubernetesObject, present: boolean): void {
    const key = `${kind} ${keyOf(object)}`;
    const worker = this.#workers.get(key);
    const isOther = kind === "LegacyExternalSecret" && belongsToOtherInstance(this.#options.legacy, object);
    if (!present || isOther) {
      worker?.[Symbol.dispose]();
      this.#workers.delete(key);
    } else if (worker) worker.update(object);
    else this.#workers.set(key, new SyncWorker(this.#tools, kind, object));
  }

  #secretsOf({ metadata: { namespace, uid } }: KubernetesObject): readonly string[] {
    const all = this.#secrets.values().flatMap(({ objects }) => objects);
    const own = all.filter(
      ({ metadata }) =>
        metadata.namespace === namespace && metadata.ownerReferences?.some((owner) => owner.uid === uid),
    );
    return own.map(({ metadata }) => metadata.name).toArray();
  }

  #resyncAll(): void {
    for (const worker of this.#workers.values()) worker.requestSync();
  }

  #secret({ metadata }: KubernetesObject, present: boolean, before: KubernetesObject | undefined): void {
    for (const reference of metadata.ownerReferences ?? []) {
      const key = `${workedKindOf(reference)} ${metadata.namespace}/${reference.name}`;
      const worker = this.#workers.get(key);
      const version = present ? metadata.resourceVersion : undefined;
      worker?.secretChanged({ name: metadata.name, version, isNew: present && !before });
    }
  }
}
