// Collects the load and disk use of all members, for a web UI that reaches only a load balancer.
import { type MemberView, withDistinctIds } from "#cluster/membership/cluster-view.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { GaugeName, TimerName } from "#lib/metrics/catalogue.ts";
import { mergeReadings, type Reading } from "#lib/metrics/reading.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import type { MemberLinks } from "./forwarding/member-links.ts";
import { figuresBody, type NodeFigures } from "./members/member-methods.ts";

interface ClusterFiguresOptions {
  readonly main: Rpc<MainMethods>;
  readonly peers: Pick<ClusterEndpoint, "members">;
  readonly links: Pick<MemberLinks, "self" | "calls">;
}

/** A node that hangs must not delay the figures of the others for long. */
const TIMEOUT_MS = 1500;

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

  async here(): Promise<NodeFigures> {
    const { readings } = await this.#options.main.call("collectReadings");
    return figuresOf(mergeReadings(readings));
  }

  async #of({ incarnation, isSealed, isConnected }: MemberView): Promise<JsonObject> {
    const { links } = this.#options;
    if (incarnation === links.self) return figuresBody(await this.here());
    if (isSealed) return { sealed: isConnected === true };
    return await links.calls.call(incarnation, "Figures", {}, TIMEOUT_MS).then(figuresBody, () => ({}));
  }
}

function figuresOf({ timers, gauges }: Reading): NodeFigures {
  const total = (field: "count" | "sum", ...names: readonly TimerName[]): number =>
    timers.reduce((sum, timer) => sum + (names.includes(timer.name) ? timer[field] : 0), 0);
  const value = (name: GaugeName): number =>
    gauges.reduce((sum, gauge) => sum + (gauge.name === name ? gauge.value : 0), 0);
  return {
    requests: total("count", "core.handle_request", "core.handle_login_request"),
    requestMs: total("sum", "core.handle_request", "core.handle_login_request"),
    forwarded: total("count", "ha.rpc.client.forward"),
    freeBytes: value("coffer.storage_free_bytes"),
    storedBytes: value("coffer.storage_bytes"),
  };
}
