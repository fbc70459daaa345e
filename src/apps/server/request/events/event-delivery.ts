// Delivers events on the node that received the subscription, once the leader has accepted it: over a
// WebSocket, as server-sent events, or as response to a long poll. Permissions are checked against this
// node's own state, which is as recent.
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import type { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import { type Cursor, readCursor, tooOld } from "#core/events/cursor.ts";
import { EventFeed, type Subscribed } from "#core/events/event-feed.ts";
import type { EventMessage } from "#core/events/event-message.ts";
import { type Admission, readAdmission } from "#core/events/subscribe-path.ts";
import { Subscription } from "#core/events/subscription.ts";
import { type Acl, requireAllowed } from "#core/model/acl.ts";
import { systemResponse } from "#core/model/core-response.ts";
import type { TokenService } from "#core/model/services.ts";
import { findLock, inItsNamespace } from "#core/mounts/namespaces/locate.ts";
import { mountAccessorKey, mountAccessorRecord } from "#core/mounts/write-mount.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import { type EventRecord, namespacePath } from "#core/state/event-record.ts";
import { mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { MessageSocket } from "#lib/http/websocket.ts";
import { isAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { SocketSubscriber } from "./socket-subscriber.ts";
import { StreamSubscriber } from "./stream-subscriber.ts";

export interface EventDeliveryOptions {
  readonly thread: CoreResources;
  readonly tokens: Pick<TokenService, "identify">;
  readonly members: Pick<ClusterMembers, "ids" | "members">;
  readonly verifier: Pick<MemberVerifier, "isGenuine">;
}

/** How long a standby may take to apply what the leader had applied. */
const MAX_LAG_MS = 5000;
const RECHECK_MS = 5;
const COLLECT_MS = 20;
/** Maximum per response, which the last page may exceed slightly. */
const MAX_POLLED = 2000;
const EVENT_STREAM = "text/event-stream";
/** NGINX buffers responses by default. */
const UNBUFFERED = { "X-Accel-Buffering": "no" };
/** Heartbeats within this time share one round trip to the leader. */
const CONFIRMED_MS = 9000;

export class EventDelivery {
  readonly #options: EventDeliveryOptions;
  readonly #feed: EventFeed;
  #confirmation: { readonly atMs: number; readonly result: Promise<boolean> } | undefined;

  constructor(options: EventDeliveryOptions) {
    const { thread, members } = options;
    this.#options = options;
    this.#feed = new EventFeed({
      ring: new EventRingReader(thread.memory.events),
      pause: thread.pause,
      clock: thread.clock,
      origin: () => ({ source: `vault://${members.ids?.clusterId ?? ""}`, lineage: this.#lineage }),
      isHidden: (message, acl) => isHiddenToday(thread, message, acl),
    });
    for (const area of ["namespace", "mount"] as const)
      thread.cache.onChange(area, () => this.#feed.forgetPages());
  }

  /** The response to a long poll, or a stream. @param outcome the leader's. @throws VaultError */
  async poll(request: Request, outcome: Outcome): Promise<Outcome> {
    const admission = admissionIn(outcome);
    if (!admission) return outcome;
    const streaming = !this.#feed.isFull;
    if (streaming && request.headers.get("accept")?.includes(EVENT_STREAM))
      return await this.#stream(request, admission);
    const { events, cursor } = await this.#nextEvents(request, admission);
    const texts = events.map(({ text }) => text).join(",");
    const nodes = JSON.stringify(this.#nodes);
    const rawData = new RawJson(
      utf8(`{"cursor":"${cursor}","nodes":${nodes},"streaming":${streaming},"events":[${texts}]}`),
    );
    return systemResponse(request, { rawData });
  }

  /** @returns a function that serves the WebSocket, or the outcome if it is not an admission. */
  async accept(request: Request, outcome: Outcome): Promise<Outcome | ((socket: MessageSocket) => void)> {
    const admission = admissionIn(outcome);
    if (!admission) return outcome;
    const subscription = await Subscription.of(admission);
    const from = await this.#startCursor(admission);
    if (from && !this.#feed.holds(from)) throw tooOld();
    const rights = this.#rightsOf(request);
    return (socket) => new SocketSubscriber({ socket, subscription, rights }).begin(this.#feed, from);
  }

  /** Closes all subscriptions. */
  close(reason: VaultError): void {
    this.#feed.close(reason);
  }

  /** The nodes where a client can continue with its cursor, including this one. */
  get #nodes(): string[] {
    const { members, verifier } = this.#options;
    return members.members.flatMap(({ incarnation, apiAddr }) =>
      apiAddr !== "" && verifier.isGenuine(incarnation) ? [apiAddr] : [],
    );
  }

  get #lineage(): string {
    return this.#options.members.ids?.lineageId ?? "";
  }

  async #stream(request: Request, admission: Admission): Promise<Outcome> {
    const subscriber = new StreamSubscriber({
      subscription: await Subscription.of(admission),
      rights: this.#rightsOf(request),
      isCurrent: () => this.#isCurrent(),
    });
    const body = subscriber.begin(this.#feed, await this.#startCursor(admission));
    return systemResponse(request, { raw: { contentType: EVENT_STREAM, body }, headers: UNBUFFERED });
  }

  #isCurrent(): Promise<boolean> {
    const { thread } = this.#options;
    const atMs = thread.clock.monotonicMs();
    if (this.#confirmation === undefined || atMs - this.#confirmation.atMs > CONFIRMED_MS)
      this.#confirmation = {
        atMs,
        result: Promise.try(() => confirmCurrentState(thread)).catch(() => false),
      };
    return this.#confirmation.result;
  }

  async #nextEvents(
    request: Request,
    admission: Admission,
  ): Promise<{ readonly events: readonly EventMessage[]; readonly cursor: string }> {
    const subscription = await Subscription.of(admission);
    const from = await this.#startCursor(admission);
    const { pause } = this.#options.thread;
    const done = new AbortController();
    const events: EventMessage[] = [];
    let failure: { readonly error: unknown } | undefined;
    const subscribed: Subscribed = this.#feed.follow(
      {
        subscription,
        rights: this.#rightsOf(request),
        take(batch) {
          // More events may be available. They follow in the next turns.
          if (events.length === 0) void pause(COLLECT_MS).then(() => done.abort());
          events.push(...batch);
          return events.length < MAX_POLLED;
        },
        idle() {
          if (!isAwaited(request)) done.abort();
        },
        end(error) {
          failure = { error };
          done.abort();
        },
      },
      from,
    );
    await pause(admission.wait_seconds * 1000, done.signal);
    const { cursor } = subscribed;
    subscribed.cancel();
    if (failure) throw failure.error;
    return { events, cursor };
  }

  /** The token, its namespace and its permission to subscribe are checked again for each delivery. */
  #rightsOf(request: Request): () => Acl {
    const { token, connection } = request;
    const { thread, tokens } = this.#options;
    const { cache, barrier, logTimeMs } = thread;
    return () => {
      if (barrier.isSealed) throw new VaultError("sealed", "Vault is sealed");
      cache.refresh();
      const located = inItsNamespace(cache, request);
      if (!located) throw new VaultError("unsupported_path", "namespace not found");
      const principal = tokens.identify({ token, connection }, logTimeMs());
      const { operation, path, parameters, namespacePath = "" } = located;
      const question = { operation, path, parameters, wrapTtlSeconds: undefined, needsSudo: false };
      requireAllowed(principal.in(namespacePath).acl, { ...question, isWithoutBody: true });
      return principal.acl;
    };
  }

  /** Waits until this node is as far as the leader. @returns where events begin; `undefined`: the next one */
  async #startCursor({ cursor, applied_index: index }: Admission): Promise<Cursor | undefined> {
    const { status, clock, pause } = this.#options.thread;
    const deadlineMs = clock.monotonicMs() + MAX_LAG_MS;
    while (status.get("appliedIndex") < index) {
      if (clock.monotonicMs() > deadlineMs)
        throw new VaultError("not_executed", "this node has not caught up with the leader yet");
      await pause(RECHECK_MS);
    }
    if (cursor !== "") return readCursor(cursor, this.#lineage);
    const next = { index: index + 1, skip: 0 };
    return this.#feed.holds(next) ? next : undefined;
  }
}

/** `undefined`: the leader rejected or redirected the request. */
function admissionIn(outcome: Outcome): Admission | undefined {
  if (outcome instanceof RelayedResponse) {
    if (outcome.status !== 200 || outcome.body === undefined) return undefined;
    const { data } = JSON.parse(utf8Text(outcome.body)) as { data?: unknown };
    return readAdmission(data);
  }
  return "response" in outcome && outcome.response?.data ? readAdmission(outcome.response.data) : undefined;
}

/** Whether a replayed event's namespace is locked or was recreated, or its mount moved to a denied path. */
function isHiddenToday(thread: CoreResources, { note, logTimeMs }: EventMessage, acl: Acl): boolean {
  const path = namespacePath(note.namespace);
  if (path !== "" && findLock(thread.cache, path) !== undefined) return true;
  const namespace =
    path === ""
      ? { id: ROOT_NAMESPACE, createdAtMs: 0 }
      : thread.cache.read(namespaceRecord, namespaceKey(path)).value;
  if (!namespace) return false;
  if (logTimeMs < (namespace.createdAtMs ?? 0)) return true;
  const moved = movedDataPath(thread, namespace.id, note);
  return moved !== undefined && acl.denies?.(path + moved) === true;
}

function movedDataPath(
  { cache, store, barrier, logTimeMs }: CoreResources,
  namespace: string,
  { mount, dataPath }: EventRecord,
): string | undefined {
  if (cache.read(mountRecord, mountKey(namespace, mount.path)).value?.accessor === mount.accessor)
    return undefined;
  const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
  const current = transaction.peek(mountAccessorRecord, mountAccessorKey(namespace, mount.accessor))?.path;
  return current && current + dataPath.slice(mount.path.length);
}
