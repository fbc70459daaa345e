// Makes logins wait, so that clients that have a token go first (docs/decisions/overload.md).

import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import {
  AdmissionQueue,
  type Applicant,
  RUNNING_PER_MOUNT,
  STARTS_PER_TURN,
} from "#lib/queues/admission-queue.ts";
import { HANDLER_BYTES } from "#lib/queues/handler-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { MAX_WAIT_MS } from "#lib/queues/waiting-line.ts";
import type { Request } from "#sdk/logical/request.ts";
import { MAX_FORWARDED_CALLS } from "./forwarding/request-forwarding.ts";
import { sizeOf } from "./large-bodies.ts";

/** With this many uncommitted writes, as when many mounts are busy, each mount runs fewer logins. */
const LAGGING = { writes: 512, runningPerMount: STARTS_PER_TURN };
/**
 * Further logins wait on their standby, which can reject an excess without burdening the leader. The rest of
 * its stream to the leader is reserved for other requests.
 */
const FORWARDED = { perMount: 2 * RUNNING_PER_MOUNT, total: MAX_FORWARDED_CALLS - 1024 };

export type Sender = "client" | "member";

export interface LoginQueueOptions {
  readonly host: QueueHost;
  /** The number of this thread's writes that are waiting to be committed. */
  pendingWrites(): number;
  /** Called as each login leaves the queue for its handler or the leader. */
  onStarted?(): void;
}

export interface Login {
  readonly request: Request;
  /** Identifies the auth mount. */
  readonly mount: string;
  readonly sender: Sender;
}

export class LoginQueue {
  readonly #toRun: AdmissionQueue;
  readonly #toForward: AdmissionQueue;
  #forwarded = 0;

  constructor({ host, pendingWrites, ...observers }: LoginQueueOptions) {
    const rules = { maxWaitMs: MAX_WAIT_MS, ...observers };
    const maxRunning = (): number =>
      pendingWrites() < LAGGING.writes ? RUNNING_PER_MOUNT : LAGGING.runningPerMount;
    this.#toRun = new AdmissionQueue(host, { ...rules, name: "login", perTurn: STARTS_PER_TURN, maxRunning });
    const maxForwarded = (): number => (this.#forwarded < FORWARDED.total ? FORWARDED.perMount : 0);
    this.#toForward = new AdmissionQueue(host, {
      ...rules,
      name: "login_forwarding",
      perTurn: 64,
      maxRunning: maxForwarded,
    });
  }

  /** @throws VaultError too_many_requests */
  requireRoom(login: Login): void {
    this.#toRun.requireRoom(lineOf(login));
  }

  /** On the leader. @throws VaultError too_many_requests without calling `work`, and what `work` throws */
  run<T>(login: Login, work: () => MaybePromise<T>): Promise<T> {
    return this.#toRun.run(applicantOf(login), work);
  }

  /** On a standby. @throws VaultError too_many_requests without calling `send`, and what `send` throws */
  forward<T>(request: Request, mount: string, send: () => Promise<T>): Promise<T> {
    return this.#toForward.run(applicantOf({ request, mount, sender: "client" }), async () => {
      this.#forwarded++;
      try {
        return await send();
      } finally {
        this.#forwarded--;
      }
    });
  }
}

/** Forwarded logins have waited on their standby, so they do not wait behind the leader's own clients. */
function lineOf({ mount, sender }: Login): string {
  return `${sender} ${mount}`;
}

function applicantOf(login: Login): Applicant {
  const { request, sender } = login;
  const { remainingMs = () => Number.POSITIVE_INFINITY } = request;
  // The listener has counted the content of a client's request.
  return {
    line: lineOf(login),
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
