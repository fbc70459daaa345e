// Collects the load and disk use of all members, for a web UI that reaches only a load balancer.
import { type MemberView, withDistinctIds } from "#cluster/membership/cluster-view.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { GaugeName, TimerName } from "#lib/metrics/catalogue.ts";
import { mergeReadings, type Reading } from "#lib/metrics/reading.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import { queryMember } from "./forwarding/member-request.ts";
import type { RequestForwarding } from "./forwarding/request-forwarding.ts";

export interface FiguresRequest {
  readonly kind: "figures";
}

interface ClusterFiguresOptions {
  readonly thread: Pick<CoreResources, "clock">;
  readonly main: Rpc<MainMethods>;
  readonly peers: Pick<ClusterEndpoint, "members">;
  readonly forwarding: Pick<RequestForwarding, "self" | "forward">;
}

/** A node that hangs must not delay the figures of the others for long. */
const TIMEOUT_MS = 1500;
const QUESTION: FiguresRequest = { kind: "figures" };

export class ClusterFigures {
  readonly #options: ClusterFiguresOptions;

  constructor(options: ClusterFiguresOptions) {
    this.#options = options;
  }

  /** By node ID. A member that does not respond has no figures. */
  async everywhere(): Promise<JsonObject> {
    const members = withDistinctIds(this.#options.peers.members.members);
    const entries = members.map(async (member) => [member.nodeId, await this.#of(member)] as const);
    return Object.fromEntries(await Promise.all(entries));
  }

  async here(): Promise<JsonObject> {
    const { readings } = await this.#options.main.call("collectReadings");
    return figuresOf(mergeReadings(readings));
  }

  async #of({ incarnation, apiAddr, isSealed, isConnected }: MemberView): Promise<JsonObject> {
    const { forwarding, thread } = this.#options;
    if (incarnation === forwarding.self) return this.here();
    if (isSealed) return { sealed: isConnected === true };
    const to = { id: incarnation, apiAddress: apiAddr };
    const untilMs = thread.clock.monotonicMs() + TIMEOUT_MS;
    // Members of earlier releases do not know the question.
    const query = queryMember(forwarding, thread.clock, { to, question: QUESTION, untilMs });
    return (await query.catch(() => ({}))) as JsonObject;
  }
}

function figuresOf({ timers, gauges }: Reading): JsonObject {
  const total = (field: "count" | "sum", ...names: readonly TimerName[]): number =>
    timers.reduce((sum, timer) => sum + (names.includes(timer.name) ? timer[field] : 0), 0);
  const value = (name: GaugeName): number =>
    gauges.reduce((sum, gauge) => sum + (gauge.name === name ? gauge.value : 0), 0);
  return {
    requests: total("count", "core.handle_request", "core.handle_login_request"),
    request_ms: total("sum", "core.handle_request", "core.handle_login_request"),
    forwarded: total("count", "ha.rpc.client.forward"),
    free_bytes: value("coffer.storage_free_bytes"),
    stored_bytes: value("coffer.storage_bytes"),
  };
}
