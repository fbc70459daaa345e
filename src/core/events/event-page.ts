// The events between two ring positions, filtered once for each combination of subscription and ACL.
import type { Acl } from "../model/acl.ts";
import { dataPathFromRoot, type EventRecord } from "../state/event-record.ts";
import type { EventMessage } from "./event-message.ts";
import type { Subscription } from "./subscription.ts";

/** Filtered events in order. Subscribers with the same subscription and ACL share the object. */
export type EventBatch = readonly EventMessage[];

/** With this many events, and after `MANY_CALLERS` ACLs, events are looked up by path instead of scanned. */
const MANY = 16;
const MANY_CALLERS = 4;

/** Withholds an event that `mayReceive` allows. */
export type IsHidden = (message: EventMessage, acl: Acl) => boolean;

interface Selection {
  readonly messages: EventBatch;
  /** The same events sorted by data path, once needed. */
  byPath?: EventBatch;
}

export class EventPage {
  readonly messages: readonly EventMessage[];
  /** The ring position after these events. */
  readonly next: number;
  readonly #selections = new Map<string, Selection>();
  readonly #chosen = new Map<Acl, Map<string, EventBatch>>();
  readonly #isHidden: IsHidden;

  constructor(messages: readonly EventMessage[], next: number, isHidden: IsHidden = () => false) {
    this.#isHidden = isHidden;
    this.messages = messages;
    this.next = next;
  }

  /** @returns `undefined` once `isLate`: the caller must then check each event with `selects` */
  choose(subscription: Subscription, acl: Acl, isLate: () => boolean = () => false): EventBatch | undefined {
    let ofRights = this.#chosen.get(acl);
    if (!ofRights) {
      ofRights = new Map();
      this.#chosen.set(acl, ofRights);
    }
    const known = ofRights.get(subscription.name);
    if (known) return known;
    const selection = this.#selectedBy(subscription, isLate);
    if (!selection) return undefined;
    const { messages } = selection;
    const isSearched = messages.length >= MANY && this.#chosen.size > MANY_CALLERS;
    if (isSearched) selection.byPath ??= messages.toSorted(byDataPath);
    const open = isSearched && selection.byPath ? below(selection.byPath, acl.pathPrefixes) : messages;
    const batch = filterInTime(open, (one) => this.#isAllowed(one, acl), isLate);
    if (!batch) return undefined;
    if (isSearched) batch.sort((a, b) => a.index - b.index || a.at - b.at);
    ofRights.set(subscription.name, batch);
    return batch;
  }

  selects(message: EventMessage, subscription: Subscription, acl: Acl): boolean {
    return subscription.wants(message) && this.#isAllowed(message, acl);
  }

  #isAllowed(message: EventMessage, acl: Acl): boolean {
    return mayReceive(message.note, acl) && !this.#isHidden(message, acl);
  }

  #selectedBy(subscription: Subscription, isLate: () => boolean): Selection | undefined {
    const known = this.#selections.get(subscription.name);
    if (known) return known;
    const messages = filterInTime(this.messages, (message) => subscription.wants(message), isLate);
    if (!messages) return undefined;
    const selection: Selection = { messages };
    this.#selections.set(subscription.name, selection);
    return selection;
  }
}

function filterInTime(
  messages: EventBatch,
  isKept: (message: EventMessage) => boolean,
  isLate: () => boolean,
): EventMessage[] | undefined {
  const kept: EventMessage[] = [];
  for (const message of messages) {
    if (isLate()) return undefined;
    if (isKept(message)) kept.push(message);
  }
  return kept;
}

function pathOf({ note }: EventMessage): string {
  return dataPathFromRoot(note);
}

function byDataPath(a: EventMessage, b: EventMessage): number {
  const [first, second] = [pathOf(a), pathOf(b)];
  if (first === second) return 0;
  return first < second ? -1 : 1;
}

/**
 * The events whose path begins with one of the prefixes. Most policies grant few paths, so most events are
 * skipped. With a hundred callers, checking each event would take longer than the writes.
 */
function below(byPath: EventBatch, prefixes: readonly string[]): EventMessage[] {
  const found: EventMessage[] = [];
  const highest = byPath.at(-1);
  const last = highest ? pathOf(highest) : "";
  for (const prefix of prefixes) {
    if (prefix > last) break;
    let at = firstFrom(byPath, prefix);
    for (let one = byPath[at]; one && pathOf(one).startsWith(prefix); one = byPath[++at]) found.push(one);
  }
  return found;
}

/** Index of the first event whose path is at or after `path`. */
function firstFrom(byPath: EventBatch, path: string): number {
  let [from, to] = [0, byPath.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    const one = byPath[middle];
    if (one && pathOf(one) < path) from = middle + 1;
    else to = middle;
  }
  return from;
}

/** These need `sudo`: they reveal auth methods, lease ids and moved mounts. */
const GUARDED = /^(?:auth|lease)\/|\/move$/;

/**
 * As in Vault, policies can allow or deny subscriptions. Without such a rule, callers who may read the
 * changed data receive the event, since polling would reveal the same. @param acl relative to the root
 */
export function mayReceive(note: Pick<EventRecord, "type" | "namespace" | "dataPath">, acl: Acl): boolean {
  const { type } = note;
  const path = dataPathFromRoot(note);
  return acl.maySubscribe(path, type) ?? acl.allows({ ...READ, path, needsSudo: GUARDED.test(type) });
}

/** A plain read. Policies that require parameters or wrapping deny it. */
const READ = { operation: "read", parameters: new Map(), wrapTtlSeconds: undefined } as const;
