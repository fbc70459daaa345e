// Routes an API request on this thread, in four steps. http-api/read-request.ts has parsed it, and
// http-api/write-response.ts encodes the outcome.

import type { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { Leader } from "#cluster/forwarding/serve-or-forward.ts";
import {
  LEADER_WAIT_MS,
  LEASED_LEADER_WAIT_MS,
  ServeOrForward,
} from "#cluster/forwarding/serve-or-forward.ts";
import { TrackedForwarding } from "#cluster/forwarding/tracked-forwarding.ts";
import { FAILOVER_PENDING } from "#cluster/membership/lineage/plan-failover.ts";
import { archiveResponse, SNAPSHOT, type SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import { isEventSubscription } from "#core/events/subscribe-path.ts";
import { type CoreResponse, systemResponse } from "#core/model/core-response.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import {
  inSameTerm,
  type Leadership,
  leadershipOf,
  serveWithProofOfLeadership,
} from "#core/pipeline/proof-of-leadership.ts";
import { responseIn, useIn } from "#core/pipeline/receipt.ts";
import { isSelfInitPending, SELF_INIT_PENDING } from "#core/sealing/self-init-record.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { fillRandom } from "#lib/crypto/secure-random.ts";
import { PROBE_PATHS } from "#lib/http/admission/probe-paths.ts";
import { faultText } from "#lib/http/app.ts";
import type { MessageSocket } from "#lib/http/websocket.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { Receipts } from "#storage/shared/receipts.ts";
import { rejectionFor } from "#storage/shared-log/store-health.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ConfigClients } from "./config-clients/config-clients.ts";
import type { EventDelivery } from "./events/event-delivery.ts";
import type { ConfirmedState } from "./forwarding/confirmed-state.ts";
import { admitLocally } from "./forwarding/local-requests.ts";
import type { RequestForwarding } from "./forwarding/request-forwarding.ts";
import { StandbyReads, type StandbyReadsOptions } from "./forwarding/standby-reads.ts";
import type { ListenerAccess } from "./listener-access.ts";
import type { QueuedRequest, RequestQueues, Sender } from "./request-queues.ts";
import type { ServerServices } from "./server-services.ts";

export interface RequestHandlerOptions {
  readonly thread: CoreResources;
  readonly data: Pick<RequestThreadData, "readsOnStandbys" | "storageType" | "memory">;
  readonly parts: Pick<ServerServices, "pipeline" | "paths" | "tokens">;
  readonly forwarding: RequestForwarding;
  readonly snapshots: Pick<SnapshotPort, "save">;
  readonly events: EventDelivery;
  readonly configClients: ConfigClients;
  readonly confirmed: Pick<ConfirmedState, "staleMs" | "withoutLeader">;
  readonly countStale: StandbyReadsOptions["countStale"];
  readonly queues: RequestQueues;
}

const RECEIPT_POLL_MS = 5;

export class RequestHandler {
  readonly #options: RequestHandlerOptions;
  readonly #cluster: ServeOrForward<CoreResponse>;
  readonly #tracked: TrackedForwarding<CoreResponse>;
  readonly #leadership: Leadership;
  /** Runs the core's pipeline. */
  readonly #handle: (request: Request, progress?: RequestProgress) => MaybePromise<CoreResponse>;
  #isConfigured = false;

  constructor(options: RequestHandlerOptions) {
    const { data, thread, parts, forwarding } = options;
    const { pipeline, paths } = parts;
    const { status, clock, pause, barrier } = thread;
    this.#options = options;
    this.#handle = (request, progress) => pipeline.handle(request, progress);
    this.#leadership = leadershipOf(thread);
    this.#tracked = this.#makeTracked();
    const standbyReads = this.#makeStandbyReads();
    this.#cluster = new ServeOrForward({
      ...forwarding.resends,
      isLeading: () => forwarding.isLeading,
      isSealed: () => barrier.isSealed,
      isStopping: () => forwarding.isStopping,
      leader: () => forwarding.leader,
      guess: forwarding.guess,
      serve: (request) => this.serveAsLeader(request, "client"),
      forward: (leader, request) => this.#forward(leader, request),
      readHere: (request) => standbyReads.respond(request),
      withoutLeader: (request) => standbyReads.respondStale(request),
      hasEffects: (request) => this.#hasEffects(request),
      isRepeatable: (request) => paths.isRepeatable(request),
      forwardsUpload: (request) => paths.of(request)?.rawBody?.isForwarded === true,
      leaderWaitMs: () => this.#leaderWaitMs,
      whyNobodyLeads: () => {
        if (status.isRepairing) return "this node is repairing its damaged state: use another node";
        return status.isFailoverPending
          ? FAILOVER_PENDING
          : rejectionFor(data.storageType, status.get("storeFault"));
      },
      clock,
      pause,
    });
  }

  /** Steps 1 to 3. @throws VaultError */
  serve(request: Request, access: ListenerAccess, isMetricsPath = false): MaybePromise<Outcome> {
    // 1. The listener may reject the request, respond itself, or allow the path without a token.
    const result = access.respond(request, isMetricsPath);
    if (result) return result;
    // 2. A sealed node responds itself, as sealed even if it unseals right now: its state may be old.
    const { thread, parts } = this.#options;
    if (thread.barrier.isSealed) return parts.pipeline.respondSealed(request);
    if (!this.#isConfigured) this.#requireConfigured(request);
    // An unsealed node serves node-local paths itself.
    const path = parts.paths.ofSystem(request.path);
    if (path?.runsOn === "asked") return andThen(admitLocally(this.#options, request, path), this.#handle);
    // 3. The leader serves the rest, here (step 4) or by forwarding. A standby may serve reads.
    const { configClients } = this.#options;
    if (configClients.concerns(request)) {
      return configClients.respond(request, () => this.#cluster.handle(request));
    }
    const outcome = this.#cluster.handle(request);
    if (!this.#isSubscription(request)) return outcome;
    return andThen(outcome, (admitted) => this.#options.events.poll(request, admitted));
  }

  /**
   * Until self-initialization has finished, an auth method may lack its audit device or MFA. Joining and
   * health checks need `sys/`. @throws VaultError
   */
  #requireConfigured({ path }: Request): void {
    this.#isConfigured = !isSelfInitPending(this.#options.thread.store);
    if (!this.#isConfigured && !path.startsWith("sys/"))
      throw new VaultError("not_executed", SELF_INIT_PENDING);
  }

  /** A WebSocket request. @throws VaultError */
  async upgrade(
    request: Request,
    access: ListenerAccess,
  ): Promise<Outcome | ((socket: MessageSocket) => void)> {
    const result = access.respond(request);
    if (result) return result;
    const outcome = await this.#cluster.handle(request);
    return this.#isSubscription(request) ? this.#options.events.accept(request, outcome) : outcome;
  }

  /** Even a read consumes a use of a limited-use token. */
  #hasEffects(request: Request): boolean {
    const { paths, tokens } = this.#options.parts;
    return !paths.onlyReads(request) || request.consumedUse !== undefined || tokens.countsUses(request.token);
  }

  get #leaderWaitMs(): number {
    const { status } = this.#options.thread;
    return (status.get("leaseEndMs") === 0 ? LEADER_WAIT_MS : LEASED_LEADER_WAIT_MS) + status.get("slackMs");
  }

  #isSubscription(request: Request): boolean {
    return isEventSubscription(request, (asked) => this.#options.parts.paths.of(asked));
  }

  /** A request of this node itself, without a token (requests-of-node.ts). @throws VaultError */
  serveOwn(request: Request): MaybePromise<Outcome> {
    return this.#cluster.handle(request);
  }

  /**
   * 4. On the leader, also for forwarded requests: the node confirms its leadership, and
   * core/pipeline/pipeline.ts routes, authenticates, authorizes, audits, runs the handler and commits.
   */
  serveAsLeader(request: Request, sender: Sender): MaybePromise<CoreResponse> {
    const { parts, queues } = this.#options;
    const mount = parts.paths.loginMountOf(request);
    if (mount !== undefined) return this.#serveLogin({ request, mount, sender });
    if (!queues.delaysWrites || isUrgent(request) || parts.paths.onlyReads(request))
      return serveWithProofOfLeadership(this.#leadership, request, this.#handle);
    const serve = (): MaybePromise<CoreResponse> =>
      serveWithProofOfLeadership(this.#leadership, request, this.#handle);
    const write = { request, mount: parts.paths.mountOf(request), sender };
    return queues.run("write", write, inSameTerm(this.#leadership, serve));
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

  #makeStandbyReads(): StandbyReads {
    const { data, thread, forwarding, parts, confirmed } = this.#options;
    const { paths, pipeline } = parts;
    const { status, consensus, clock, logger } = thread;
    return new StandbyReads({
      isReady: () =>
        data.readsOnStandbys &&
        forwarding.leader?.isRedirectOnly === false &&
        status.get("auditBlocked") === 0,
      isRead: (request) => paths.isReadOfAnyNode(request),
      gate: () => consensus.followerGate(),
      staleMs: () => confirmed.staleMs,
      countStale: this.#options.countStale,
      knowsLeader: () => status.get("leader") !== 0,
      nowMs: () => clock.monotonicMs(),
      generation: () => status.get("generation"),
      serve: (request) => pipeline.readAsFollower(request),
      failed: (error) =>
        logger.error("a read failed on this standby; forwarding it to the leader", {
          error: faultText(error),
        }),
    });
  }

  #makeTracked(): TrackedForwarding<CoreResponse> {
    const { data, thread, forwarding, parts } = this.#options;
    const { status, clock, pause } = thread;
    return new TrackedForwarding({
      receipts: new Receipts({
        self: () => forwarding.self,
        ring: new EventRingReader(data.memory.receipts),
        status,
        fillRandom,
        shortly: (callback) => setTimeout(callback, RECEIPT_POLL_MS).unref(),
      }),
      status,
      clock,
      crashes: { watch: (id) => forwarding.crashes.watch(id), pause },
      isTransactional: (request) => parts.paths.isTransactional(request),
      hasEffects: (request) => request.wrapTtlSeconds !== undefined || this.#hasEffects(request),
      leaderWaitMs: () => this.#leaderWaitMs,
      send: (leader, request) => forwarding.forward(leader, request),
      responseIn,
      useIn,
      audit: (request, response) => parts.pipeline.auditCommitted(request, response),
    });
  }

  #forward(leader: Leader, request: Request) {
    const { forwarding, snapshots, parts, queues } = this.#options;
    // An upload cannot be resent, so it needs no ticket.
    if (request.rawBody) return forwarding.forward(leader, request);
    if (isSnapshotRequest(request)) {
      return saveLocalSnapshot(request, {
        forward: (asked) => forwarding.forward(leader, asked),
        save: (ticket, allowsDamage) => snapshots.save(ticket, allowsDamage),
      });
    }
    const mount = parts.paths.loginMountOf(request);
    if (mount === undefined && (!queues.delaysForwarding || isUrgent(request)))
      return queues.countForwarded(this.#tracked.forward(leader, request));
    const kind = mount === undefined ? "write" : "login";
    return queues.forward(kind, request, mount ?? parts.paths.mountOf(request), () => {
      // The log of a later term could never prove what a former leader did with it.
      if (forwarding.leader?.id !== (leader.isGuess ? undefined : leader.id))
        throw new VaultError("standby", "not executed: the leader has changed while the request waited");
      return this.#tracked.forward(leader, request);
    });
  }
}

function isUrgent({ path, isFromNode }: Request): boolean {
  return isFromNode === true || PROBE_PATHS.has(path);
}

export function isSnapshotRequest({ path, operation, wrapTtlSeconds }: Request): boolean {
  // A wrapped response would hide the ticket, so the leader rejects it.
  return operation === "read" && wrapTtlSeconds === undefined && path === `sys/${SNAPSHOT}`;
}

/**
 * Serves a snapshot from a standby's own data, after the leader has authorized it with a ticket. Vault
 * redirects to the leader instead, which the Go client cannot follow (hashicorp/vault#15258).
 * @returns the archive, or the leader's error or redirect
 */
export async function saveLocalSnapshot(
  request: Request,
  { forward, save }: { forward: (request: Request) => Promise<RelayedResponse>; save: SnapshotPort["save"] },
): Promise<RelayedResponse | CoreResponse> {
  const parameters = new Map(request.parameters).set("only_ticket", "true");
  const result = await forward({ ...request, parameters });
  if (result.status !== 200 || result.body === undefined) return result;
  const { data } = JSON.parse(utf8Text(result.body)) as { data: { ticket: number; allow_damaged?: true } };
  return systemResponse(request, archiveResponse(await save(data.ticket, data.allow_damaged)));
}
