// Makes requests wait before they have any effect (docs/decisions/overload.md): logins always, so that
// clients with a token go first, and other writes while commits or the stream to the leader lag.

import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { PROBE_PATHS } from "#lib/http/admission/probe-paths.ts";
import {
  AdmissionQueue,
  type Applicant,
  type QueueRules,
  RUNNING_PER_MOUNT,
  STARTS_PER_TURN,
} from "#lib/queues/admission-queue.ts";
import { HANDLER_BYTES } from "#lib/queues/handler-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import type { QueueName } from "#lib/queues/queue-observer.ts";
import { MAX_WAIT_MS } from "#lib/queues/waiting-line.ts";
import type { Request } from "#sdk/logical/request.ts";
import { MAX_FORWARDED_CALLS } from "./forwarding/member-links.ts";
import { sizeOf } from "./large-bodies.ts";

/** With this many uncommitted writes, further ones wait. Each mount still runs a few. */
const LAGGING = { writes: 512, runningPerMount: STARTS_PER_TURN };
/** Further logins wait on their standby, which can reject an excess without burdening the leader. */
const FORWARDED_LOGINS_PER_MOUNT = 2 * RUNNING_PER_MOUNT;
/** The rest of the stream to the leader is for mounts with few requests in flight, and for the node. */
const CROWDED_STREAM = MAX_FORWARDED_CALLS - 1024;
const CHEAP_STARTS_PER_TURN = 64;
const UNLIMITED = Number.POSITIVE_INFINITY;

export type Sender = "client" | "member";

export interface RequestQueuesOptions {
  readonly host: QueueHost;
  /** Multiplies the logins that a mount runs or forwards concurrently. Default: 1. */
  readonly shares?: { readonly count: number };
  /** The number of this thread's writes that are waiting to be committed. */
  pendingWrites(): number;
  /** Called as each login leaves the queue for its handler or the leader. */
  onStarted?(): void;
}

export interface QueuedRequest {
  readonly request: Request;
  readonly mount: string;
  readonly sender: Sender;
}

type Kind = "login" | "write";

export class RequestQueues {
  readonly #toRun: Readonly<Record<Kind, AdmissionQueue>>;
  readonly #toForward: Readonly<Record<Kind, AdmissionQueue>>;
  readonly #isLagging: () => boolean;
  #forwarded = 0;

  constructor({ host, pendingWrites, shares = { count: 1 }, ...observers }: RequestQueuesOptions) {
    this.#isLagging = () => pendingWrites() >= LAGGING.writes;
    const queue = (name: QueueName, maxRunning: () => number, rules?: Partial<QueueRules>): AdmissionQueue =>
      new AdmissionQueue(host, {
        name,
        maxRunning,
        maxWaitMs: MAX_WAIT_MS,
        perTurn: CHEAP_STARTS_PER_TURN,
        ...rules,
      });
    const running = (usual: number) => (): number =>
      this.#isLagging() ? LAGGING.runningPerMount : shares.count * usual;
    this.#toRun = {
      login: queue("login", running(RUNNING_PER_MOUNT), { ...observers, perTurn: STARTS_PER_TURN }),
      write: queue("write", running(UNLIMITED)),
    };
    this.#toForward = {
      login: queue(
        "login_forwarding",
        () => this.#maxForwarded(shares.count * FORWARDED_LOGINS_PER_MOUNT),
        observers,
      ),
      write: queue("forwarding", () => this.#maxForwarded(UNLIMITED)),
    };
  }

  /** Requests that wait for the leader's response. */
  get forwarded(): number {
    return this.#forwarded;
  }

  /** While false, only logins need `run`. */
  get delaysWrites(): boolean {
    return this.#isLagging() || this.#toRun.write.hasWaiters;
  }

  /** While false, only logins need `forward`. */
  get delaysForwarding(): boolean {
    return this.#forwarded >= CROWDED_STREAM || this.#toForward.write.hasWaiters;
  }

  /** @throws VaultError too_many_requests */
  requireRoom(login: QueuedRequest): void {
    this.#toRun.login.requireRoom(lineOf(login));
  }

  /** On the leader. @throws VaultError too_many_requests without calling `work`, and what `work` throws */
  run<T>(kind: Kind, queued: QueuedRequest, work: () => MaybePromise<T>): Promise<T> {
    return this.#toRun[kind].run(applicantOf(queued), work);
  }

  /** On a standby. @throws VaultError too_many_requests without calling `send`, and what `send` throws */
  forward<T>(kind: Kind, request: Request, mount: string, send: () => Promise<T>): Promise<T> {
    const applicant = applicantOf({ request, mount, sender: "client" });
    return this.#toForward[kind].run(applicant, () => this.countForwarded(send()));
  }

  /** For a request that was forwarded without waiting. */
  countForwarded<T>(response: Promise<T>): Promise<T> {
    this.#forwarded++;
    response.then(this.#responded, this.#responded);
    return response;
  }

  readonly #responded = (): void => {
    this.#forwarded--;
  };

  #maxForwarded(usual: number): number {
    if (this.#forwarded < CROWDED_STREAM) return usual;
    // Shrinks with the free places, so that any number of mounts leaves some.
    return Math.floor((MAX_FORWARDED_CALLS - this.#forwarded) / STARTS_PER_TURN);
  }
}

/** Forwarded requests have waited on their standby, so they do not wait behind the leader's own clients. */
function lineOf({ mount, sender }: QueuedRequest): string {
  return `${sender} ${mount}`;
}

function applicantOf(queued: QueuedRequest): Applicant {
  const { request, sender } = queued;
  const { remainingMs = () => Number.POSITIVE_INFINITY } = request;
  // The listener has counted the content of a client's request.
  return {
    line: lineOf(queued),
    bytes: HANDLER_BYTES + (sender === "member" ? contentBytes(request) : 0),
    remainingMs,
  };
}

function contentBytes(request: Request): number {
  const { path, headers } = request;
  return headers
    .names()
    .reduce(
      (sum, name) => sum + name.length + (headers.get(name)?.length ?? 0),
      path.length + sizeOf(request),
    );
}

/** Such a request waits in no queue. */
export function isUrgent({ path, isFromNode }: Request): boolean {
  return isFromNode === true || PROBE_PATHS.has(path);
}
