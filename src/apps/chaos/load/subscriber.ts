// Subscribes to the events of probe writes. Each acknowledged write needs an event, unless a 410 reported a
// gap.
import { objectOf, objectsIn, textOf } from "#lib/client/json-text.ts";
import { type Call, placeOf, type RunHistory } from "../history/run-history.ts";
import { pause } from "../pause.ts";
import { dataOf, failure, type Request, type Requester, type Result } from "../requester.ts";
import type { LoadContext } from "./step.ts";

export const SUBSCRIBE_PATH = "sys/events/subscribe/kv-v2/data-write";
const GONE = 410;
const POLL_MS = 1000;
/** How long the last events may take to arrive. */
const DRAIN_MS = 15_000;

/** The events since the subscriber got a cursor, until the server reported a gap. */
interface Subscription {
  /** A position in the history: writes that began later must be delivered. */
  readonly since: number;
  readonly keys: Set<string>;
  cursor: string;
  hasGap: boolean;
}

export interface SubscriberOptions extends LoadContext {
  readonly requester: Requester;
  readonly history: RunHistory;
  /** The address to start with. The subscriber moves to the next one after a failure. */
  readonly endpoint: number;
}

export class Subscriber {
  readonly #options: SubscriberOptions;
  readonly #subscriptions: Subscription[] = [];
  #endpoint: number;

  constructor(options: SubscriberOptions) {
    this.#options = options;
    this.#endpoint = options.endpoint;
  }

  /** @throws ChaosError if the token may not subscribe */
  async prepare(): Promise<void> {
    const request = this.#request("", 0);
    const result = await this.#options.requester.retry(request);
    if (result.status !== 200) throw failure(request, result);
    this.#take(result);
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#accept(await this.#options.requester.send(this.#endpoint, this.#nextRequest(0)));
      await pause(POLL_MS, signal);
    }
  }

  /** @param probes by key. @throws ChaosError if the cluster is unavailable */
  async verify(probes: ReadonlyMap<string, Call>): Promise<void> {
    const { findings, requester } = this.#options;
    const acknowledged = [...probes].filter(([, { outcome }]) => outcome === "completed");
    const isDrained = await this.#drain(acknowledged);
    const { name } = requester.endpoint(this.#options.endpoint);
    if (!isDrained) findings.errors.push(`the event subscriber of ${name} could not fetch its last events`);
    for (const { since, keys, hasGap } of this.#subscriptions) {
      // Events arrive in commit order, so a delivered write proves that earlier ones were due.
      const latest = [...keys].reduce((max, key) => Math.max(max, probes.get(key)?.begunAt ?? 0), 0);
      const until = hasGap || !isDrained ? latest : Number.POSITIVE_INFINITY;
      for (const [key, call] of acknowledged) {
        if (call.begunAt < since || call.endedAt > until) continue;
        findings.count("events");
        if (!keys.has(key)) findings.violate("events", `the subscriber of ${name} missed ${placeOf(call)}`);
      }
    }
  }

  /** Polls until the last write's event has arrived. @returns false if it ran out of time */
  async #drain(acknowledged: readonly (readonly [string, Call])[]): Promise<boolean> {
    const { requester } = this.#options;
    const deadlineMs = performance.now() + DRAIN_MS;
    const isMissing = ({ since, keys, hasGap }: Subscription): boolean =>
      !hasGap && acknowledged.some(([key, { begunAt }]) => begunAt > since && !keys.has(key));
    for (let emptyPolls = 0; isMissing(this.#subscriptions.at(-1) as Subscription);) {
      const events = this.#accept(await requester.retry(this.#nextRequest(1), undefined, this.#endpoint));
      emptyPolls = events === 0 ? emptyPolls + 1 : 0;
      // An empty poll waited a full second on a node that had caught up with the leader.
      if (emptyPolls === 2) return true;
      if (performance.now() > deadlineMs) return false;
    }
    return true;
  }

  #nextRequest(waitSeconds: number): Request {
    const { hasGap, cursor } = this.#subscriptions.at(-1) as Subscription;
    return this.#request(hasGap ? "" : cursor, waitSeconds);
  }

  /** @returns the number of events, or `undefined` after a failure */
  #accept(result: Result): number | undefined {
    const current = this.#subscriptions.at(-1) as Subscription;
    if (result.outcome === "completed" && result.status === 200) return this.#take(result);
    if (result.outcome === "completed" && result.status === GONE) current.hasGap = true;
    else this.#endpoint++;
    return undefined;
  }

  #take(result: Result): number {
    const { mount, history } = this.#options;
    const { cursor, events } = dataOf(result);
    let current = this.#subscriptions.at(-1);
    if (current === undefined || current.hasGap) {
      current = { since: history.next(), keys: new Set(), cursor: "", hasGap: false };
      this.#subscriptions.push(current);
    }
    current.cursor = textOf(cursor);
    const prefix = `${mount}/data/`;
    const paths = objectsIn(events).map(({ data }) => {
      return textOf(objectOf(objectOf(objectOf(data).event).metadata).path);
    });
    for (const path of paths) current.keys.add(path.slice(path.lastIndexOf(prefix) + prefix.length));
    return paths.length;
  }

  #request(cursor: string, waitSeconds: number): Request {
    const filter = `data_path contains "${this.#options.mount}/data/probes/"`;
    const query = Object.entries({ filter, cursor, wait: String(waitSeconds) });
    return { method: "GET", path: SUBSCRIBE_PATH, query };
  }
}
