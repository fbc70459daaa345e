// Passes requests of clients and other members to this thread's core, and runs the node's tasks.

import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import {
  SITE_ROOT_KEY,
  type SiteRootKey,
  siteRootKeyBody,
  writeSiteRootKey,
} from "#core/sealing/site-root-key.ts";
import { Transaction } from "#core/state/transaction.ts";
import { LAST_USES, type NotedUses, writeLastUses } from "#core/tokens/last-uses.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { WriteAsNode } from "../listener-certificates/issue-certificate.ts";
import type { ServedListener } from "../listener-certificates/served-listener.ts";
import type { AuditSettings } from "../main/node-settings.ts";
import { paceCompiler } from "../threads/compiler-pace.ts";
import { AuditWatch } from "./audit.ts";
import { NodeConditions } from "./conditions/node-conditions.ts";
import { ConfigClients } from "./config-clients/config-clients.ts";
import { EventDelivery } from "./events/event-delivery.ts";
import { Forwarder } from "./forwarding/forwarder.ts";
import { serveMembers } from "./forwarding/serve-for-member.ts";
import { type LargeBodies, largeBodiesOf } from "./large-bodies.ts";
import { LeaderRequests } from "./leader-requests.ts";
import { NodeTasks } from "./node-tasks.ts";
import { RequestHandler } from "./request-handler.ts";
import { RequestQueues } from "./request-queues.ts";
import { internalWrites, requestsOfNode } from "./requests-of-node.ts";
import type { ThreadCore, ThreadCoreOptions } from "./thread-core.ts";

const CHECK_INTERVAL_MS = 250;

/**
 * Preloads the engines of all mounts after unseal, so that no request waits for code, and an upgrade can
 * replace the files of a running server. @returns a function that cancels it
 */
export function loadMountedEngines(
  thread: Pick<CoreResources, "barrier" | "cache" | "logTimeMs" | "store">,
  mounts: Pick<Mounts, "whoseEngine">,
): () => void {
  const end = alignedInterval(CHECK_INTERVAL_MS, () => {
    if (thread.barrier.isSealed) return;
    end();
    thread.cache.refresh();
    const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
    // Sealed again, or a record that cannot be read: requests load what they need, or report it.
    mounts.whoseEngine(transaction, () => true).catch(() => {});
  });
  return end;
}

function requestQueuesOf(
  { thread, admission, slotShares }: ThreadCore,
  { index }: ThreadCoreOptions["data"],
): RequestQueues {
  // The flag is global, so one thread decides.
  const pace = index === 0 ? paceCompiler() : undefined;
  return new RequestQueues({
    pendingWrites: () => thread.proposer.pending,
    host: admission,
    shares: slotShares,
    onStarted: () => pace?.noteLogin(),
  });
}

export class RequestServer {
  readonly handler: RequestHandler;
  readonly admission: ThreadAdmission;
  readonly queues: RequestQueues;
  readonly largeBodies: LargeBodies;
  /** Serves the requests that other members forward, and their calls. */
  readonly ofMembers: ReturnType<typeof serveMembers>;
  /** Stores the root key as the seal of this node's site has wrapped it. */
  readonly storeSiteRootKey: ReturnType<typeof siteRootKeyWrites>;
  /** On the first thread only. */
  readonly conditions: NodeConditions | undefined;
  readonly #core: ThreadCore;
  readonly #events: EventDelivery;
  readonly #configClients: ConfigClients;
  readonly #auditWatch: AuditWatch;
  readonly #endLoading: () => void;
  /** On the first thread only. */
  readonly #nodeTasks: NodeTasks | undefined;

  constructor(core: ThreadCore, { data, peers }: Pick<ThreadCoreOptions, "data" | "peers">) {
    const { thread, parts, members, verifier, confirmed, audit, lastUses } = core;
    const events = new EventDelivery({ thread, tokens: parts.tokens, members, verifier });
    const configClients = new ConfigClients(thread, () => verifier.addresses ?? [], data.facts);
    this.admission = core.admission;
    const queues = requestQueuesOf(core, data);
    const leaderRequests = new LeaderRequests({ thread, parts, queues });
    const forwarder = new Forwarder({ ...core, data, leaderRequests, queues });
    const largeBodies = largeBodiesOf({ ...core, data, host: core.admission });
    this.ofMembers = serveMembers({ ...core, largeBodies, leaderRequests });
    const askAsNode = requestsOfNode(forwarder, thread, data.addresses);
    const writeAsNode = internalWrites(askAsNode);
    lastUses.begin(lastUseWrites(thread, writeAsNode));
    this.storeSiteRootKey = siteRootKeyWrites(thread, writeAsNode);
    this.#auditWatch = new AuditWatch({ thread, audit });
    this.#endLoading = loadMountedEngines(thread, parts.mounts);
    if (data.index === 0) this.#nodeTasks = new NodeTasks({ data, peers, core, askAsNode, writeAsNode });
    if (data.index === 0) this.conditions = new NodeConditions(data, core, peers.consensus);
    this.#core = core;
    this.#events = events;
    this.#configClients = configClients;
    this.handler = new RequestHandler({ thread, parts, forwarder, events, configClients, confirmed });
    this.queues = queues;
    this.largeBodies = largeBodies;
  }

  /** Called when the barrier is sealed: drops all decrypted records. */
  forget(): void {
    this.#core.thread.cache.clear();
    this.#core.loaded.forget();
    this.#core.audit.close();
    this.#endWaits(new VaultError("sealed", "Vault is sealed"));
  }

  /** Called when the node stops, since log and event streams never close on their own. */
  endStreams(): void {
    this.#core.telemetry.endStreams();
    this.#endWaits(new VaultError("not_executed", "the node stops"));
  }

  #endWaits(reason: VaultError): void {
    this.#events.close(reason);
    this.#configClients.close(reason);
  }

  /** After SIGHUP: renews certificates, and opens the audit files and devices of the configuration again. */
  reload(listeners: readonly ServedListener[], auditPlan: AuditSettings): void {
    const { audit, auditRules } = this.#core;
    this.#nodeTasks?.reloadListeners(listeners);
    Object.assign(auditRules, auditPlan);
    audit.reopen();
    audit.declare(auditPlan.declared);
  }

  /** Called when the node stops. KMIP clients still get their pending responses. */
  async closeKmip(): Promise<void> {
    await this.#nodeTasks?.closeKmip();
  }

  async close(): Promise<void> {
    const { links, verifier, loaded, plugins, lastUses, telemetry, audit, keyThreads } = this.#core;
    const renewals = this.#nodeTasks?.endRenewals();
    this.conditions?.close();
    this.#core.confirmed.close();
    links.close();
    await renewals;
    verifier.close();
    loaded.close();
    plugins.close();
    lastUses.close();
    await this.#nodeTasks?.close();
    telemetry.close();
    this.#auditWatch.close();
    this.#endLoading();
    audit.close();
    keyThreads.close();
  }
}

function lastUseWrites(
  { transactor }: Pick<CoreResources, "transactor">,
  writeAsNode: WriteAsNode,
): (uses: NotedUses) => Promise<void> {
  return (uses) =>
    hereOrOnLeader(
      () => transactor.run((transaction) => writeLastUses(transaction, uses)),
      () => writeAsNode(`sys/${LAST_USES}`, { uses: new RawJson(utf8(JSON.stringify(uses))) }),
    );
}

function siteRootKeyWrites(
  { transactor, store }: Pick<CoreResources, "transactor" | "store">,
  writeAsNode: WriteAsNode,
): (made: SiteRootKey) => Promise<void> {
  return (made) =>
    hereOrOnLeader(
      () => transactor.run((transaction) => writeSiteRootKey(transaction, store, made)),
      () => writeAsNode(`sys/${SITE_ROOT_KEY}`, siteRootKeyBody(made)),
    );
}

async function hereOrOnLeader(here: () => Promise<unknown>, there: () => Promise<unknown>): Promise<void> {
  try {
    await here();
  } catch (error) {
    if (!(error instanceof VaultError && error.code === "standby")) throw error;
    await there();
  }
}
