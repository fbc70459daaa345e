// Mirrors the objects of one kind: lists them once, then watches for changes
// (https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes).
import { createInterface } from "node:readline";
import { Backoff, pause } from "#apps/agent/process/backoff.ts";
import {
  KubernetesError,
  openKubernetes,
  TooLargeResponseError,
} from "#integrations/kubernetes/call-kubernetes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { type ClusterClient, type KubernetesObject, pathOf, type ResourceKind } from "./objects.ts";

export interface WatchOptions<T extends KubernetesObject> {
  readonly client: ClusterClient;
  readonly kind: ResourceKind;
  /** All if absent. */
  readonly namespace: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  /** Objects come without their content, which may be large in Secrets, and is not needed. */
  readonly isMetadataOnly?: true;
  readonly logger: Logger;
  /** @param present false if the object was deleted; `object` is then its last state */
  readonly onChange: (object: T, present: boolean, before: T | undefined) => void;
}

const PAGE = 200;
/** An API server under load responds slowly. */
const LIST_MS = 60_000;
/** Pages get smaller by this factor while one is too large. An object has at most 1.5 MiB. */
const SMALLER = 10;
/** The API closes watches after some minutes. This limit closes those that hang. */
const WATCH_SECONDS = 300;
const FIRST_WAIT_MS = 200;
const MAX_WAIT_MS = 5000;
/** The resources may be installed later. */
const MISSING_MS = 15_000;
const GONE = 410;
const FORBIDDEN = 403;
/** Failed lists after which others stop waiting for this kind. An API server starts in seconds. */
const AWAITED_FAILURES = 5;
/** A watch that closes sooner, without an event, has failed. */
const SHORTEST_WATCH_MS = 1000;

interface ListResponse<T> {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  /** `null` in an empty list of metadata. */
  readonly items: readonly T[] | null;
}

interface WatchEvent<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: T & { readonly code?: number; readonly message?: string };
}

/** The cluster has no version of the kind. */
class UnknownKind extends Error {}

export class ResourceWatch<T extends KubernetesObject> implements Disposable {
  readonly #options: WatchOptions<T>;
  readonly #objects = new Map<string, T>();
  readonly #stop = new AbortController();
  readonly #backoff = new Backoff(FIRST_WAIT_MS, MAX_WAIT_MS);
  #version = "";
  #pageSize = PAGE;
  #wasMissing = false;
  #failures = 0;
  #reason = "";
  #listed: () => void = () => undefined;
  /** Resolves after the first list, or when the API does not show the kind: unknown, or not allowed. */
  readonly listed: Promise<void>;

  constructor(options: WatchOptions<T>) {
    this.#options = options;
    this.listed = new Promise((resolve) => {
      this.#listed = resolve;
    });
  }

  get objects(): Iterable<T> {
    return this.#objects.values();
  }

  /** @param namespace absent for cluster-scoped kinds */
  find(name: string, namespace?: string): T | undefined {
    return this.#objects.get(`${namespace ?? ""}/${name}`);
  }

  start(): void {
    void this.#run();
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      let waitMs = 0;
      try {
        const from = await this.#list();
        this.#wasMissing = false;
        this.#reason = "";
        this.#listed();
        await this.#follow(from);
      } catch (error) {
        if (signal.aborted) return;
        waitMs = this.#waitAfter(error as Error);
      }
      await pause(waitMs, signal);
    }
  }

  #waitAfter(error: Error): number {
    const { kind, logger } = this.#options;
    if (error instanceof UnknownKind) {
      if (!this.#wasMissing) logger.info("the cluster does not have these resources", { kind: kind.kind });
      this.#wasMissing = true;
      this.#listed();
      return MISSING_MS;
    }
    const waitMs = this.#backoff.next();
    // The resource version has expired, which is normal: the next list catches up.
    if (error instanceof KubernetesError && error.status === GONE) return waitMs;
    if (error instanceof TooLargeResponseError && this.#pageSize > 1) {
      this.#pageSize = Math.ceil(this.#pageSize / SMALLER);
      return 0;
    }
    const isForbidden = error instanceof KubernetesError && error.status === FORBIDDEN;
    if (isForbidden || ++this.#failures >= AWAITED_FAILURES) this.#listed();
    // An outage may be long, so each reason is reported once.
    const level = error.message === this.#reason ? "debug" : "warn";
    this.#reason = error.message;
    logger[level]("cannot watch resources, will try again", { kind: kind.kind, reason: error.message });
    return waitMs;
  }

  /** @returns the version of the list, from which the watch starts */
  async #list(): Promise<string> {
    const found = new Map<string, T>();
    let next = "";
    let from = "";
    do {
      const response = await this.#page(next);
      for (const object of response.items ?? []) found.set(keyOf(object), this.#named(object));
      from = response.metadata.resourceVersion;
      next = response.metadata.continue ?? "";
    } while (next !== "");
    for (const [key, object] of this.#objects) if (!found.has(key)) this.#take(object, false);
    for (const object of found.values()) {
      const known = this.#objects.get(keyOf(object));
      if (known?.metadata.resourceVersion !== object.metadata.resourceVersion) this.#take(object, true);
    }
    return from;
  }

  async #page(next: string): Promise<ListResponse<T>> {
    const { client, kind } = this.#options;
    const versions = this.#version === "" ? kind.versions : [this.#version];
    for (const version of versions) {
      const query = this.#query({ limit: String(this.#pageSize), ...(next !== "" && { continue: next }) });
      const accept = this.#accept("PartialObjectMetadataList");
      const response = await client.get<ListResponse<T>>(this.#path(version) + query, accept, LIST_MS);
      if (!response) continue;
      this.#version = version;
      return response;
    }
    this.#version = "";
    throw new UnknownKind();
  }

  async #follow(from: string): Promise<void> {
    const { client } = this.#options;
    let resourceVersion = from;
    for (;;) {
      const query = this.#query({
        watch: "true",
        allowWatchBookmarks: "true",
        timeoutSeconds: String(WATCH_SECONDS),
        resourceVersion,
      });
      const deadline = AbortSignal.timeout((WATCH_SECONDS + 30) * 1000);
      const signal = AbortSignal.any([this.#stop.signal, deadline]);
      const accept = this.#accept("PartialObjectMetadata");
      const call = { method: "GET", path: this.#path(this.#version) + query, accept } as const;
      const startedMs = performance.now();
      let hasEvents = false;
      const stream = await openKubernetes(client.endpoint, call, signal);
      for await (const line of createInterface({ input: stream })) {
        const { type, object } = JSON.parse(line) as WatchEvent<T>;
        if (type === "ERROR")
          throw new KubernetesError(object.code ?? 0, object.message ?? "no reason given");
        hasEvents = true;
        this.#backoff.reset();
        resourceVersion = object.metadata.resourceVersion ?? resourceVersion;
        if (type !== "BOOKMARK") this.#take(this.#named(object), type !== "DELETED");
      }
      if (this.#stop.signal.aborted) return;
      if (!hasEvents && performance.now() - startedMs < SHORTEST_WATCH_MS)
        throw new Error("the API closed the watch immediately");
    }
  }

  #take(object: T, present: boolean): void {
    const key = keyOf(object);
    const before = this.#objects.get(key);
    if (present) this.#objects.set(key, object);
    else this.#objects.delete(key);
    this.#options.onChange(object, present, before);
  }

  /** Items of a list come without their kind. */
  #named(object: T): T {
    const { kind } = this.#options;
    const apiVersion = kind.group === "" ? this.#version : `${kind.group}/${this.#version}`;
    return { ...object, apiVersion, kind: kind.kind };
  }

  #path(version: string): string {
    const { kind, namespace } = this.#options;
    return pathOf(kind, version, kind.isClusterScoped ? undefined : namespace);
  }

  #accept(form: string): string {
    const json = "application/json";
    return this.#options.isMetadataOnly ? `${json};as=${form};g=meta.k8s.io;v=v1` : json;
  }

  #query(parameters: Readonly<Record<string, string>>): string {
    const { labelSelector, fieldSelector } = this.#options;
    const selection = { ...(labelSelector && { labelSelector }), ...(fieldSelector && { fieldSelector }) };
    return `?${new URLSearchParams({ ...parameters, ...selection })}`;
  }
}

export function keyOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ""}/${metadata.name}`;
}
