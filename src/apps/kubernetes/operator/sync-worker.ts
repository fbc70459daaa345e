// Syncs the Secret of one resource: when the resource, the secret on the server or the Secret itself has
// changed, and periodically.

import { Backoff, type Limiter, pause } from "#apps/agent/process/backoff.ts";
import { KubernetesError } from "#integrations/kubernetes/call-kubernetes.ts";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import type { Logger } from "#lib/base/logger.ts";
import { RejectedLoginError } from "#lib/client/rejected-logins.ts";
import { RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import { ApiError, reasonInOneLine } from "#lib/client/response.ts";
import { TemplateError } from "#lib/templates/language/template-error.ts";
import type { VaultDependency } from "#lib/templates/vault/dependency.ts";
import type { AccessSources } from "./access/hashicorp-access.ts";
import { ResourceLogins } from "./access/resource-logins.ts";
import type { Concerns, ServerSessions } from "./access/server-sessions.ts";
import { SYNCED_KINDS, WORKED_KINDS, type WorkedKind } from "./cluster/kinds.ts";
import { type KubernetesObject, pathTo } from "./cluster/objects.ts";
import { SourceSecrets } from "./cluster/source-secrets.ts";
import { OTHER_CONTROLLER, Rejection } from "./rejection.ts";
import type { ResourceCall, SourceResponse } from "./sources/source.ts";
import { type SyncedResource, syncedResource } from "./synced-resource.ts";
import { finalize, needsFinalizer } from "./target/finalize.ts";
import type { Reporter } from "./target/report.ts";
import { type Outcome, secretMac } from "./target/resource-status.ts";
import { PendingRestarts } from "./target/restart-workloads.ts";
import { targetOf } from "./target/target-of.ts";
import { removeSecret, writeSecret } from "./target/write-secret.ts";

export interface WorkerTools extends AccessSources {
  readonly sessions: ServerSessions;
  readonly reporter: Reporter;
  /** Limits the resources that are synced at the same time. */
  readonly limiter: Limiter;
  /** False while another operator may be working. */
  readonly isLeading: () => boolean;
  /** Names of the Secrets that belong to a resource. */
  readonly secretsOf: (owner: KubernetesObject) => readonly string[];
  readonly logger: Logger;
}

const FIRST_WAIT_MS = 1000;
const MAX_WAIT_MS = 60_000;
/** Keeps recovery quick after an outage. */
const MAX_OUTAGE_WAIT_MS = 5000;
/** Retry interval while it is uncertain which operator is the leader. */
const POSTPONED_MS = 1000;
/** Resources that were created together should not be synced together. */
const SPREAD = 0.05;

export interface SecretChange {
  readonly name: string;
  /** `undefined`: it was deleted. */
  readonly version: string | undefined;
  /** The watch has not seen it before, as at its start. */
  readonly isNew: boolean;
}

export class SyncWorker implements Disposable {
  readonly #tools: WorkerTools;
  readonly #kind: WorkedKind;
  readonly #resource: SyncedResource;
  readonly #backoff = new Backoff(FIRST_WAIT_MS, MAX_WAIT_MS);
  readonly #logins: ResourceLogins;
  readonly #sources: SourceSecrets;
  readonly #restarts: PendingRestarts;
  #latest: KubernetesObject;
  /** Paths on the server whose events start a sync. */
  #paths: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | undefined;
  #isRunning = false;
  #running: Promise<void> = Promise.resolve();
  #isPending = false;
  #hasFailed = false;
  /** The result of a sync that could not be written into the status of the resource yet. */
  #unreported: { readonly owner: KubernetesObject; readonly outcome: Outcome } | undefined;
  /** No further sync starts. */
  #isFinishing = false;
  readonly #end = new AbortController();
  /** `resourceVersion` of the Secret that this worker wrote. */
  #writtenVersion = "";
  /** See `ResourceCall.lastly`. */
  readonly #found = new Map<string, unknown>();
  /** How often another client changed the Secret, and how many of these changes were handled. */
  #secretChanges = 0;
  #handledChanges = 0;

  constructor(tools: WorkerTools, kind: WorkedKind, first: KubernetesObject) {
    this.#tools = tools;
    this.#kind = kind;
    this.#resource = syncedResource(kind, tools);
    this.#logins = new ResourceLogins(tools.sessions, first.metadata.uid, (concerns) =>
      this.#changed(concerns),
    );
    const onChange = () => this.requestSync();
    this.#sources = new SourceSecrets({ client: tools.cluster, logger: tools.logger, onChange });
    this.#restarts = new PendingRestarts(first);
    this.#latest = first;
    this.requestSync();
  }

  /** The resource has changed. Its status is ignored, since this worker writes it. */
  update(object: KubernetesObject): void {
    const before = this.#latest;
    this.#latest = object;
    if (fingerprintOf(before) !== fingerprintOf(object)) this.requestSync();
  }

  /** Called when any client, including this worker, has changed the Secret. */
  secretChanged({ name, version, isNew }: SecretChange): void {
    if (version === this.#writtenVersion) return;
    // A Secret with the previous name is deleted by the next sync.
    const isCurrent = name === secretNameOf(this.#latest);
    if (!isCurrent && version === undefined) return;
    if (isCurrent && !isNew) this.#secretChanges++;
    this.requestSync();
  }

  requestSync(): void {
    if (this.#isFinishing) return;
    this.#isPending = true;
    if (!this.#isRunning) this.#running = this.#run();
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Resolves when the in-flight sync has finished. No other one starts. */
  async finish(): Promise<void> {
    this.#isFinishing = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  [Symbol.dispose](): void {
    this.#end.abort();
    void this.finish();
    this.#logins[Symbol.dispose]();
    this.#sources[Symbol.dispose]();
    this.#tools.reporter.forget(this.#latest.metadata.uid);
  }

  get #hasEnded(): boolean {
    return this.#end.signal.aborted;
  }

  #changed(concerns: Concerns): void {
    const needs = this.#paths.values().map(needOf);
    if (needs.some(concerns)) this.requestSync();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    let waitMs: number | undefined;
    while (this.#isPending && !this.#isFinishing) {
      this.#isPending = false;
      clearTimeout(this.#timer);
      waitMs = await this.#limited(() => this.#try());
    }
    this.#isRunning = false;
    // The sync may have opened logins after the worker was disposed.
    if (this.#hasEnded) {
      this.#logins[Symbol.dispose]();
      this.#sources[Symbol.dispose]();
    }
    if (waitMs === undefined || this.#isFinishing) return;
    const spreadMs = Math.min(waitMs * (1 - SPREAD * Math.random()), MAX_TIMER_MS);
    this.#timer = setTimeout(() => this.requestSync(), Math.max(spreadMs, 0));
  }

  /** Resources whose last sync succeeded take precedence. */
  #limited<T>(sync: () => Promise<T>): Promise<T> {
    return this.#tools.limiter.run(sync, !this.#hasFailed);
  }

  /** @returns when to sync again. Never rejects */
  async #try(): Promise<number | undefined> {
    const { reporter, isLeading, logger } = this.#tools;
    const { name, namespace } = this.#latest.metadata;
    const kind = WORKED_KINDS[this.#kind];
    let owner: KubernetesObject | undefined;
    if (this.#isFinishing) return undefined;
    if (!isLeading()) return POSTPONED_MS;
    try {
      owner = await this.#current();
      // The watch reports deletion. An API server that is starting may not know the kind yet.
      if (!owner) return this.#backoff.next();
      const { outcome, resyncAfterMs } = await this.#sync(owner);
      this.#unreported = outcome && { owner, outcome };
      if (outcome) await reporter.report(kind, owner, outcome);
      this.#unreported = undefined;
      this.#hasFailed = false;
      return this.#waitAfterSuccess(resyncAfterMs);
    } catch (error) {
      // A disposed worker's logins are closed, so errors are expected.
      if (this.#hasEnded) return undefined;
      if (error instanceof Rejection && error.reason === OTHER_CONTROLLER) return undefined;
      this.#hasFailed = true;
      // After a rejected login, a retry only checks for new credentials.
      const retriesSoon = isOutage(error) || error instanceof RejectedLoginError;
      const waitMs = Math.min(this.#backoff.next(), retriesSoon ? MAX_OUTAGE_WAIT_MS : MAX_WAIT_MS);
      const outcome = failureOf(error);
      const isNew = !owner || (await reporter.report(kind, owner, outcome).catch(() => true));
      const facts = { kind: this.#kind, namespace, name, reason: outcome.message };
      const isAccess = !(this.#kind in SYNCED_KINDS);
      const what = isAccess ? "the connection to the server cannot be used" : "could not sync a Secret";
      logger[isNew ? "warn" : "debug"](what, facts);
      return waitMs;
    }
  }

  #waitAfterSuccess(resyncAfterMs: number | undefined): number | undefined {
    if (this.#restarts.isPending) return Math.min(this.#backoff.next(), resyncAfterMs ?? MAX_WAIT_MS);
    this.#backoff.reset();
    return resyncAfterMs;
  }

  /** The resource with its latest status. Without that, a certificate would be issued again. */
  async #current(): Promise<KubernetesObject | undefined> {
    const { cluster, reporter } = this.#tools;
    const path = this.#path(this.#latest);
    const found = await cluster.get<KubernetesObject>(path);
    const before = this.#unreported;
    if (!before || before.owner.metadata.uid !== found?.metadata.uid) return found;
    await reporter.report(WORKED_KINDS[this.#kind], before.owner, before.outcome);
    this.#unreported = undefined;
    return cluster.get<KubernetesObject>(path);
  }

  async #sync(owner: KubernetesObject): Promise<{ outcome?: Outcome; resyncAfterMs: number | undefined }> {
    const { cluster, isLeading, logger } = this.#tools;
    const changes = this.#secretChanges;
    const path = this.#path(owner);
    const paths = new Set<string>();
    const before = this.#paths;
    const call = this.#callFor(owner, (one) => {
      paths.add(one);
      // If this sync fails, events of the paths before must still start the next one.
      this.#paths = before.union(paths);
    });
    if (owner.metadata.deletionTimestamp) {
      const cleanUp = async () => this.#resource.end?.(call);
      await finalize({ cluster, owner, path, cleanUp, logger });
      return { resyncAfterMs: undefined };
    }
    const finalizers = needsFinalizer(owner);
    const { resourceVersion } = owner.metadata;
    if (finalizers) await cluster.merge(path, { metadata: { resourceVersion, finalizers } });
    const response = await this.#resource.read(call);
    this.#paths = paths;
    this.#logins.closeUnused();
    // Another operator may have become the leader. If not, the new credentials are still needed.
    while (!this.#hasEnded && !isLeading()) await pause(POSTPONED_MS, this.#end.signal);
    if (this.#hasEnded) return { resyncAfterMs: undefined };
    const written = await this.#write(owner, response);
    this.#handledChanges = changes;
    return { resyncAfterMs: response.resyncAfterMs, ...written };
  }

  #callFor(owner: KubernetesObject, follow: ResourceCall["follow"]): ResourceCall {
    const { cluster, references } = this.#tools;
    const { renewalPercent } = owner.spec ?? {};
    const renewalFraction = typeof renewalPercent === "number" ? renewalPercent / 100 : RENEWAL_FRACTION;
    return {
      owner,
      cluster,
      references,
      isSecretChanged: this.#secretChanges > this.#handledChanges,
      follow,
      followSecrets: (selection) => this.#sources.follow(owner.metadata.namespace, selection),
      open: (access) => this.#logins.open(access, renewalFraction),
      lastly: async (name, find) => {
        try {
          const found = await find();
          this.#found.set(name, found);
          return found;
        } catch (error) {
          const before = this.#found.get(name) as Awaited<ReturnType<typeof find>> | undefined;
          if (!owner.metadata.deletionTimestamp || before === undefined) throw error;
          return before;
        }
      },
    };
  }

  #path(object: KubernetesObject): string {
    return pathTo(WORKED_KINDS[this.#kind], object);
  }

  async #write(
    owner: KubernetesObject,
    { data, target: parts, status, isGone, outcome, endReplaced }: SourceResponse,
  ): Promise<{ outcome?: Outcome }> {
    if (outcome) return { outcome };
    if (isGone) {
      await removeSecret(this.#tools.cluster, owner, targetOf(owner).name);
      const message = "The secret was deleted on the server, and so was the Secret";
      return { outcome: { isSuccess: true, reason: "SecretDeleted", message } };
    }
    if (data === undefined) return this.#restarts.isPending ? { outcome: await this.#restart(owner) } : {};
    const { cluster, reporter } = this.#tools;
    const target = { ...targetOf(owner), ...parts };
    const labels = { ...target.labels, ...targetOf(owner).ownLabels };
    const written = await writeSecret(cluster, { owner, target: { ...target, labels }, data });
    this.#writtenVersion = written.resourceVersion;
    // Removes Secrets that the resource created under an earlier name.
    for (const name of this.#tools.secretsOf(owner))
      if (name !== target.name) await removeSecret(cluster, owner, name);
    if (written.hasChanged && !written.isNew) this.#restarts.addAll(owner);
    const synced = await this.#restart(owner);
    // The old credentials expire anyway. So a failure is no reason to create new ones, and they stay valid
    // for a workload that was not restarted.
    if (!this.#restarts.isPending)
      await endReplaced?.().catch((error: unknown) => reporter.event(owner, failureOf(error)));
    const facts = { ...status, ...secretMac(owner, written.hasChanged) };
    return { outcome: { ...synced, ...(Object.keys(facts).length > 0 && { status: facts }) } };
  }

  async #restart(owner: KubernetesObject): Promise<Outcome> {
    const event = await this.#restarts.run(this.#tools.cluster, owner);
    if (event) await this.#tools.reporter.event(owner, event);
    return this.#restarts.syncOutcome;
  }
}

function needOf(path: string): VaultDependency {
  return path.endsWith("/") ? { kind: "list", path: path.slice(0, -1) } : { kind: "read", path, query: "" };
}

/** Covers all user-written parts. Labels and annotations count, since templates may use them. */
function fingerprintOf({ metadata }: KubernetesObject): string {
  const { uid, generation, deletionTimestamp, labels, annotations } = metadata;
  return JSON.stringify([uid, generation, deletionTimestamp, labels, annotations]);
}

function secretNameOf({ spec, metadata }: KubernetesObject): string {
  return spec?.destination?.name ?? (spec?.target?.name || metadata.name);
}

/** Whether a server was unreachable or busy. Other errors need a change by the user. */
function isOutage(error: unknown): boolean {
  if (error instanceof ApiError) return error.status >= 500 || error.isMisrouted;
  if (error instanceof KubernetesError) return error.status >= 500 || error.status === 429;
  return !(error instanceof Rejection || error instanceof TemplateError);
}

function failureOf(error: unknown): Outcome {
  const reason = error instanceof Rejection ? error.reason : "VaultClientError";
  const isDenied = error instanceof ApiError && error.status === 403;
  const isMistyped = error instanceof TypeError && / is not (a function|iterable)$/.test(error.message);
  const advice = isDenied
    ? " (see the policies of the login's role)"
    : isMistyped
      ? ": a field of the resource has the wrong type (in YAML, strings such as n, yes and 1 need quotes)"
      : "";
  return { isSuccess: false, reason, message: `${reasonInOneLine(error)}${advice}` };
}
