// The DR failover steps that the nodes of a site request from each other. There is no leader then, so they go
// from node to node, over connections on which both ends have proved that they hold the root key.
import { setTimeout as delay } from "node:timers/promises";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import type { SiteStep } from "#cluster/membership/lineage/failover.ts";
import type { NodeState } from "#cluster/membership/lineage/plan-failover.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import type { ClusterEndpoint } from "../cluster-endpoint.ts";
import type { MemberLinks } from "../forwarding/member-links.ts";

export interface SiteStepsOptions {
  readonly thread: Pick<CoreResources, "status" | "clock" | "pause">;
  readonly main: Rpc<MainMethods>;
  readonly peers: ClusterEndpoint;
  readonly links: Pick<MemberLinks, "self" | "calls">;
}

/** A step waits only for disks and threads. */
const TIMEOUT_MS = 15_000;
/** A node that is unreachable for this long counts as lost. */
const LOST_MS = 3000;
const AGAIN_MS = 50;

export class SiteSteps {
  readonly #options: SiteStepsOptions;

  constructor(options: SiteStepsOptions) {
    this.#options = options;
  }

  /** Runs the step on a node of this site, possibly this one. @throws VaultError if rejected; ForwardError */
  async ask({ incarnation }: MemberView, step: SiteStep): Promise<NodeState> {
    const { links, thread } = this.#options;
    if (incarnation === links.self) return this.#takeInTime(step);
    const nowMs = thread.clock.monotonicMs();
    for (;;) {
      try {
        return await links.calls.call(incarnation, "FailoverStep", step, TIMEOUT_MS);
      } catch (error) {
        // A busy node may need several connections, and all steps may be repeated.
        const isLost = thread.clock.monotonicMs() - nowMs > LOST_MS;
        if (!(error instanceof ForwardError) || isLost) throw error;
        await delay(AGAIN_MS);
      }
    }
  }

  /** @returns this node's state after the step. @throws VaultError */
  async take(step: SiteStep): Promise<NodeState> {
    const { main } = this.#options;
    switch (step.kind) {
      case "look":
        return this.#state();
      case "pledge": {
        const rival = await main.call("pledge", step);
        return { ...(await this.#state()), ...(rival && { rival }) };
      }
      case "withdraw":
        await main.call("withdrawPledge");
        return this.#state();
      case "lead":
        await main.call("lead", step);
        return this.#state();
    }
  }

  /** A halt waits for a restore, which may wait for disk space. The step continues after a timeout. */
  async #takeInTime(step: SiteStep): Promise<NodeState> {
    const done = new AbortController();
    const late = this.#options.thread.pause(TIMEOUT_MS, done.signal);
    const state = await Promise.race([this.take(step), late]).finally(() => done.abort(PAUSE_ABORTED));
    if (!state) throw new ForwardError("unknown", "the step timed out on this node");
    return state;
  }

  async #state(): Promise<NodeState> {
    const { peers, thread, links } = this.#options;
    const { self } = links;
    const { members, consensus } = peers;
    const [end, { progress, leader }] = await Promise.all([
      consensus.call("logEnd"),
      consensus.call("clusterStatus"),
    ]);
    const site = members.member(self)?.site;
    const heard = (isMeant: (member: number) => boolean): number | undefined => {
      const times = progress.filter(({ incarnation }) => incarnation !== self && isMeant(incarnation));
      const known = times.flatMap(({ heardMsAgo }) => (heardMsAgo === undefined ? [] : [heardMsAgo]));
      return known.length === 0 ? undefined : Math.min(...known);
    };
    return {
      lineage: members.ids ?? { clusterId: "", lineageId: "" },
      end,
      isLeading: thread.status.isOpenLeader,
      isPledged: thread.status.isFailoverPending,
      leaderHeardMsAgo: thread.status.get("leader") === 0 ? undefined : heard((id) => id === leader),
      othersHeardMsAgo: heard((id) => members.member(id)?.site !== site),
    };
  }
}
