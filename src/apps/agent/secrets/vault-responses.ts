// The secrets of all templates, which are shared and refreshed. If the server is not available, the last
// values are kept.
import { formatDurationShort } from "#lib/base/duration.ts";
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import {
  nameOfDependency,
  type VaultDependency,
  type VaultResponse,
} from "#lib/templates/vault/dependency.ts";
import { VaultFetchError, VaultFetcher } from "#lib/templates/vault/fetcher.ts";
import type { LeasedResponse } from "../persist/agent-state.ts";
import { Backoff, COUNTED_REQUEST_MS, Limiter } from "../process/backoff.ts";
import type { TemplateConfig } from "../settings/template-config.ts";
import type { ReusedCertificate } from "./certificate-reuse.ts";
import { checkedCertificate, isCertificate } from "./certificate-status.ts";
import { leasedSecretOf, leaseLifeMs, renewedLease, responseOf } from "./leases.ts";
import { failureKind, Outage } from "./outage.ts";
import { refreshPlan, untilDueMs } from "./refresh-plan.ts";
import { RefreshSchedule } from "./refresh-schedule.ts";
import { type Entry, endFailure, NEVER, newEntry, remainingLeaseMs, urgencyOf } from "./secret-entry.ts";
import { type Content, isFromServer, nextValue, ownLease, usableResponse } from "./secret-value.ts";
import { fetchEntry, sendWith } from "./template-requests.ts";
import { isTokenLookup } from "./token-lookup.ts";

export interface VaultResponsesOptions {
  /** Without a token. */
  readonly client: VaultClient;
  readonly rules: TemplateConfig;
  /** Number of retries before `onGivenUp`. */
  readonly retries: number;
  readonly logger: Logger;
  /** Called after a response with a lease, and after a renewal. */
  readonly onLeased: () => void;
  /** Called when a secret that no template reads can no longer be renewed. */
  readonly onDropped?: () => void;
  readonly onDenied: () => void;
  /**
   * Called when all retries have failed, unless the secret is only unavailable and there is an earlier value.
   * Retries continue afterwards.
   */
  readonly onGivenUp: (error: Error) => void;
}

/** The client of the request in progress. Its result is ignored if another client has replaced this one. */
interface Access {
  readonly client: VaultClient;
  readonly fetcher: VaultFetcher;
}

const FIRST_WAIT_MS = 250;
const MAX_WAIT_MS = 60_000;

export class VaultResponses implements Disposable {
  readonly #options: VaultResponsesOptions;
  #rules: TemplateConfig;
  #retries: number;
  #limiter: Limiter;
  readonly #entries = new Map<string, Entry>();
  readonly #schedule: RefreshSchedule<Entry>;
  readonly #outage = new Outage();
  /** Undefined without a token, when no requests are possible. */
  #access: Access | undefined;
  /** Knows the mounts, also while there is no token. */
  #lastFetcher: VaultFetcher | undefined;
  /** From the last `keepOnly`. */
  #held: ReadonlySet<string> | undefined;
  /** Called with the name of each dependency that got a response. */
  onResponse: (name: string) => void = () => undefined;
  /** Whether templates still read a dependency, given the current responses. */
  isNeeded: (name: string) => boolean = () => true;

  constructor(options: VaultResponsesOptions) {
    this.#options = options;
    this.#rules = options.rules;
    this.#retries = options.retries;
    this.#limiter = new Limiter(options.rules.maxRequests, COUNTED_REQUEST_MS);
    this.#schedule = new RefreshSchedule(
      () => this.#entries.values(),
      (due) => this.#begin(due),
    );
  }

  /** Applies to the next request. A shorter interval makes static secrets due now. */
  useRules(rules: TemplateConfig, retries: number): void {
    if (rules.staticSecretIntervalMs < this.#rules.staticSecretIntervalMs) {
      this.refresh(({ kind }) => kind === "read" || kind === "list");
      for (const entry of this.#entries.values()) if (entry.value.reuse) this.#readNow(entry);
    }
    this.#rules = rules;
    this.#retries = retries;
    this.#limiter = new Limiter(rules.maxRequests, COUNTED_REQUEST_MS);
  }

  get(dependency: VaultDependency): VaultResponse | undefined {
    const entry = this.#entries.get(nameOfDependency(dependency));
    if (entry === undefined) return undefined;
    if (entry.isOnlyHeld && entry.isChanged) this.#readNow(entry);
    entry.isOnlyHeld = false;
    return usableResponse(entry.value);
  }

  /** Starts reading new dependencies. */
  want(dependencies: readonly VaultDependency[]): void {
    for (const dependency of dependencies) {
      if (this.#entries.has(nameOfDependency(dependency))) continue;
      const entry = newEntry(dependency);
      this.#entries.set(entry.name, entry);
      this.#readNow(entry);
    }
  }

  /** Uses an existing certificate for a new dependency, until it is revoked or due for renewal. */
  adopt(dependency: VaultDependency, kept: ReusedCertificate): void {
    const afterMs = untilDueMs(kept, this.#rules, { nowMs: Date.now(), random: Math.random() });
    const entry = newEntry(dependency);
    if (afterMs <= 0 || this.#entries.has(entry.name)) return;
    const { response, serial, destinations: issuersFrom } = kept;
    const reuse = { serial, issuersFrom, untilMs: performance.now() + afterMs };
    entry.value = { kind: "candidate", from: "file", response, reuse };
    this.#entries.set(entry.name, entry);
    this.#readNow(entry);
    const next = { next_in: formatDurationShort(Math.round(afterMs)) };
    this.#options.logger.info(
      `${entry.name}: reusing the certificate in the file unless it is revoked`,
      next,
    );
  }

  /** Gives a new dependency the response, lease and schedule of the one that it replaces. */
  carryOver(earlierName: string, dependency: VaultDependency): boolean {
    const [earlier, name] = [this.#entries.get(earlierName), nameOfDependency(dependency)];
    if (earlier === undefined || !isFromServer(earlier.value) || this.#entries.has(name)) return false;
    const entry = { ...earlier, name, dependency, isBusy: false };
    this.#entries.set(name, entry);
    // A refresh that has begun updates only the earlier entry.
    if (entry.dueAtMs === NEVER) this.#makeDue(entry);
    else this.#schedule.wakeFor(entry);
    if (leasedSecretOf(entry.value.response) !== undefined) this.#options.onLeased();
    return true;
  }

  /** Discards a reused certificate that has no issuers, or whose issuers may be incomplete for this file. */
  requireIssuers(name: string, destination: string | undefined): void {
    const { reuse, response } = this.#entries.get(name)?.value ?? {};
    if (reuse?.issuersFrom === undefined || response?.kind !== "certificate") return;
    const wasSearched = reuse.issuersFrom.some((path) => path === destination);
    if (!wasSearched || response.caChain.length === 0) this.#entries.delete(name);
  }

  /** Reads changed secrets again, except those with a lease, since that would create new credentials. */
  refresh(hasChanged: (dependency: VaultDependency) => boolean): void {
    // The event came from the server, so it is available.
    this.#outage.end();
    for (const entry of this.#entries.values()) {
      if (hasChanged(entry.dependency) && leasedSecretOf(entry.value.response) === undefined)
        this.#readNow(entry);
    }
  }

  get hasLeases(): boolean {
    return this.#entries.values().some(({ value }) => leasedSecretOf(value.response) !== undefined);
  }

  hasLeasedCertificate(names: ReadonlySet<string>): boolean {
    return names
      .values()
      .some((name) => isCertificate(leasedSecretOf(this.#entries.get(name)?.value.response)));
  }

  /** The leases of the current token. */
  leases(): LeasedResponse[] {
    return [...this.#entries.values()].flatMap(({ dependency, value, freshAtMs }) => {
      const secret = ownLease(value);
      return secret === undefined ? [] : [{ need: dependency, secret, freshAtMs }];
    });
  }

  /** @param wanted the names that templates read @param held those that files or the process contain */
  keepOnly(wanted: ReadonlySet<string>, held: ReadonlySet<string>): void {
    this.#held = held;
    for (const [name, entry] of this.#entries) {
      entry.isOnlyHeld = !wanted.has(name);
      if (!entry.isOnlyHeld || held.has(name)) continue;
      this.#entries.delete(name);
      endFailure(entry, this.#options.logger);
    }
  }

  /**
   * Leases belong to the token that created them and are requested again, as are lookups of the token and
   * the status of reused certificates. All other secrets are kept until they change or must be refreshed.
   * @param earlier leases of this token, which are renewed while they are read or held
   */
  useToken(token: string, earlier: readonly LeasedResponse[] = []): void {
    const client = this.#options.client.with({ token: Secret.ofText(token), retries: 0 });
    this.#lastFetcher = new VaultFetcher(sendWith(client), this.#lastFetcher);
    this.#access = { client, fetcher: this.#lastFetcher };
    this.#outage.end();
    for (const entry of this.#entries.values()) {
      entry.value = nextValue(entry.value, { kind: "new token" });
      const { kind, reuse } = entry.value;
      if (kind !== "current" || reuse || isTokenLookup(entry.name)) this.#readNow(entry);
      // The request in progress has the old token, so its result will be ignored.
      else if (entry.isBusy) entry.isChanged = true;
      // It became due while there was no token.
      else if (entry.dueAtMs === NEVER) this.#makeDue(entry);
    }
    for (const lease of earlier) this.#resume(lease);
  }

  [Symbol.dispose](): void {
    this.#entries.clear();
    this.#access = undefined;
    this.#schedule[Symbol.dispose]();
  }

  #resume(lease: LeasedResponse): void {
    const entry = newEntry(lease.need);
    const known = this.#entries.get(entry.name);
    if (known === undefined && this.#held?.has(entry.name) === false) return;
    if (performance.now() >= lease.freshAtMs + leaseLifeMs(lease.secret)) return;
    const response = responseOf(lease);
    entry.value = { kind: "current", response };
    entry.isOnlyHeld = known?.isOnlyHeld ?? true;
    this.#entries.set(entry.name, entry);
    this.#plan(entry, lease.freshAtMs);
    const serial = lease.secret.data?.entries.get("serial_number");
    if (isCertificate(lease.secret) && typeof serial === "string" && entry.action === "read again") {
      entry.value = { ...entry.value, reuse: { serial, untilMs: entry.dueAtMs } };
      this.#readNow(entry);
    }
    // An init container exits once it has rendered, which would abandon a refresh in progress.
    if (entry.dueAtMs <= performance.now())
      entry.value = { ...entry.value, kind: "candidate", from: "cache" };
    else this.onResponse(entry.name);
  }

  #readNow(entry: Entry): void {
    entry.isChanged = true;
    if (entry.isBusy) return;
    entry.action = "read again";
    this.#makeDue(entry);
  }

  #makeDue(entry: Entry): void {
    entry.dueAtMs = 0;
    this.#schedule.wakeFor(entry);
  }

  #begin(due: readonly Entry[]): void {
    const access = this.#access;
    // Missing secrets, changed ones and renewals have priority over regular refreshes.
    for (const entry of due.toSorted((a, b) => urgencyOf(b) - urgencyOf(a))) {
      entry.dueAtMs = NEVER;
      // `useToken` schedules it again.
      if (access === undefined) continue;
      const turn = ++entry.turn;
      void this.#limiter.run(async () => {
        // It may have become urgent in the meantime.
        if (turn === entry.turn) await this.#work(entry, access);
      }, urgencyOf(entry) > 0);
    }
  }

  async #work(entry: Entry, access: Access): Promise<void> {
    const isCurrent = (): boolean => this.#access === access && this.#entries.get(entry.name) === entry;
    if (isCurrent() && entry.isOnlyHeld) {
      const remainingMs = remainingLeaseMs(entry);
      if (remainingMs <= 0) return this.#drop(entry);
      // Its holder gets no replacement, so the token must stay valid until the lease expires.
      if (entry.action === "read again") {
        entry.isChanged = true;
        return this.#retryIn(entry, remainingMs);
      }
    }
    if (isCurrent()) {
      // While the server is not available, only the first requests fail, and the others wait.
      const awayMs = this.#outage.remainingMs();
      // A lease gets one attempt anyway: a timeout of another secret looks like an outage.
      const isExempt = !entry.hasFailed && leasedSecretOf(entry.value.response) !== undefined;
      if (awayMs > 0 && !isExempt) {
        this.#retryIn(entry, awayMs);
        return;
      }
      entry.isBusy = true;
      entry.isChanged = false;
      await this.#attempt(entry, access, isCurrent);
      entry.isBusy = false;
    }
    if (entry.isChanged && this.#entries.get(entry.name) === entry) this.#readNow(entry);
  }

  async #attempt(entry: Entry, access: Access, isCurrent: () => boolean): Promise<void> {
    try {
      const content = await this.#nextContent(entry, access);
      if (!isCurrent()) return;
      if (content === undefined) return this.#drop(entry);
      this.#outage.end();
      const isRead = entry.action === "read again";
      const before = usableResponse(entry.value);
      // A status check returns the same certificate, which needs no new render.
      const isNew = before === undefined || (isRead && content.response !== before);
      entry.value = nextValue(entry.value, { kind: "received", content });
      endFailure(entry, this.#options.logger);
      this.#plan(entry, performance.now() - (ownLease(entry.value)?.ageMs ?? 0), !isRead);
      if (ownLease(entry.value) !== undefined) this.#options.onLeased();
      if (isNew) this.onResponse(entry.name);
    } catch (error) {
      if (isCurrent()) this.#failed(entry, error as Error);
    }
  }

  /** @returns undefined if the secret must be read again, but no template needs it */
  async #nextContent(entry: Entry, { client, fetcher }: Access): Promise<Content | undefined> {
    const { logger } = this.#options;
    const { value, dependency, freshAtMs } = entry;
    const onRejected = (): void => {
      entry.value = nextValue(entry.value, { kind: "rejected" });
    };
    if (entry.action === "renew the lease" && value.kind !== "missing" && ownLease(value)) {
      const ageMs = performance.now() - freshAtMs;
      const leased = { path: dependency.path, response: value.response, ageMs, onRejected };
      const response = await renewedLease(client, leased, logger);
      if (response !== undefined) return { response };
    }
    if (entry.isOnlyHeld) return undefined;
    const checked = await checkedCertificate(this.#options.client, entry, logger);
    if (checked !== undefined) return checked;
    if (value.reuse) onRejected();
    const response = await fetchEntry(fetcher, { ...entry, response: entry.value.response }, logger);
    // Not earlier: if the read fails too, the server may recover in time to renew the lease.
    entry.action = "read again";
    return { response };
  }

  #drop({ name }: Entry): void {
    this.#entries.delete(name);
    this.#options.onDropped?.();
  }

  #plan(entry: Entry, freshAtMs: number, wasRenewed = false): void {
    const { response, reuse } = entry.value;
    if (response === undefined) return;
    const moment = { nowMs: Date.now(), random: Math.random(), wasRenewed };
    const plan = refreshPlan(response, this.#rules, moment);
    entry.action = plan.action;
    // A status check does not extend a lease.
    if (reuse === undefined) entry.freshAtMs = freshAtMs;
    const nextCheckMs = freshAtMs + this.#rules.staticSecretIntervalMs;
    entry.dueAtMs = reuse ? Math.min(reuse.untilMs, nextCheckMs) : freshAtMs + plan.afterMs;
    this.#schedule.wakeFor(entry);
  }

  #failed(entry: Entry, error: Error): void {
    const { logger, onDenied, onGivenUp } = this.#options;
    entry.hasFailed = true;
    const kind = failureKind(error);
    const isAway = kind === "server unavailable";
    const isNews = !isAway || this.#outage.requestFailed();
    entry.backoff = isAway ? undefined : (entry.backoff ?? new Backoff(FIRST_WAIT_MS, MAX_WAIT_MS));
    const waitMs = entry.backoff?.next() ?? this.#outage.remainingMs();
    const before = entry.value;
    entry.value = nextValue(before, { kind: "request failed", remainingLeaseMs: remainingLeaseMs(entry) });
    if (entry.value !== before) this.onResponse(entry.name);
    const hasValue = usableResponse(entry.value) !== undefined;
    const keeps = hasValue ? "; still using the last good response" : "";
    const next = { next_try_in: formatDurationShort(Math.round(waitMs)), secret: entry.name };
    logger[isNews ? "warn" : "debug"](`${error.message}${keeps}`, next);
    this.#retryIn(entry, waitMs);
    if (error instanceof VaultFetchError && error.status === 403) onDenied();
    // A renewal fails with another error class. It is not fatal, because the secret can still be read again.
    const isRejectedRead = kind === "rejected" && error instanceof VaultFetchError;
    if (!isRejectedRead && hasValue) return;
    entry.failures++;
    if (entry.failures <= this.#retries) return;
    const isMissing = isRejectedRead && error.status === 404 && entry.dependency.kind === "read";
    if (isMissing && this.#awaitsLists(entry)) return;
    if (this.isNeeded(entry.name)) onGivenUp(error);
  }

  /** A template may read a deleted secret only because its list of names is outdated. */
  #awaitsLists({ failures }: Entry): boolean {
    const lists = [...this.#entries.values()].filter(
      ({ dependency, isOnlyHeld }) => dependency.kind === "list" && !isOnlyHeld,
    );
    if (failures === this.#retries + 1) for (const list of lists) this.#readNow(list);
    return lists.some(({ isChanged, isBusy, hasFailed }) => isChanged || isBusy || hasFailed);
  }

  #retryIn(entry: Entry, ms: number): void {
    entry.dueAtMs = performance.now() + ms;
    this.#schedule.wakeFor(entry);
  }
}
