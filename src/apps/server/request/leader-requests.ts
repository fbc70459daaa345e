// Serves a request on the leader, whether its own client or another member has sent it. The node confirms its
// leadership, and the pipeline routes, authenticates, authorizes, audits, runs the handler and commits.
import type { CoreResponse } from "#core/model/core-response.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import {
  inSameTerm,
  type Leadership,
  leadershipOf,
  serveWithProofOfLeadership,
} from "#core/pipeline/proof-of-leadership.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Request } from "#sdk/logical/request.ts";
import { isUrgent, type QueuedRequest, type RequestQueues, type Sender } from "./request-queues.ts";
import type { ServerServices } from "./server-services.ts";

export interface LeaderRequestsOptions {
  readonly thread: CoreResources;
  readonly parts: Pick<ServerServices, "pipeline" | "paths">;
  readonly queues: RequestQueues;
}

export class LeaderRequests {
  readonly #options: LeaderRequestsOptions;
  readonly #leadership: Leadership;

  constructor(options: LeaderRequestsOptions) {
    this.#options = options;
    this.#leadership = leadershipOf(options.thread);
  }

  /** @throws VaultError */
  serve(request: Request, sender: Sender): MaybePromise<CoreResponse> {
    const { parts, queues } = this.#options;
    const mount = parts.paths.loginMountOf(request);
    if (mount !== undefined) return this.#serveLogin({ request, mount, sender });
    if (!queues.delaysWrites || isUrgent(request) || parts.paths.onlyReads(request))
      return this.#run(request);
    const write = { request, mount: parts.paths.mountOf(request), sender };
    return queues.run(
      "write",
      write,
      inSameTerm(this.#leadership, () => this.#run(request)),
    );
  }

  #run(request: Request): MaybePromise<CoreResponse> {
    const { pipeline } = this.#options.parts;
    return serveWithProofOfLeadership(this.#leadership, request, (_, progress) =>
      pipeline.handle(request, progress),
    );
  }

  /**
   * A login that exceeds its rate limit quota must not take a place in the shared queue. Leadership is proved
   * first: otherwise all logins that wait for one proof would run in the same turn.
   */
  #serveLogin(login: QueuedRequest): MaybePromise<CoreResponse> {
    const { request } = login;
    const { parts, queues } = this.#options;
    const admission = parts.pipeline.admit(request);
    if (!admission?.rejection) queues.requireRoom(login);
    return serveWithProofOfLeadership(this.#leadership, request, (_, progress) => {
      const handle = (): MaybePromise<CoreResponse> => parts.pipeline.handle(request, progress, admission);
      return admission?.rejection
        ? handle()
        : queues.run("login", login, inSameTerm(this.#leadership, handle));
    });
  }
}
