// Collects the conditions of all members, over the connections that forward requests.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import {
  type ClusterReport,
  combine,
  type NodeReport,
  type OwnReport,
} from "#core/verification/conditions/cluster-report.ts";
import type { ConditionSource } from "#core/verification/conditions/conditions-path.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import type { MemberLinks } from "../forwarding/member-links.ts";

interface ClusterConditionsOptions {
  readonly thread: Pick<CoreResources, "clock">;
  readonly main: Rpc<MainMethods>;
  readonly membership: Pick<MembershipOperations, "withClusterPort">;
  readonly links: Pick<MemberLinks, "self" | "calls" | "reaches">;
}

/** `operator health` responds within two seconds, also while a member hangs. */
const TIMEOUT_MS = 1000;

export class ClusterConditions implements ConditionSource {
  readonly #options: ClusterConditionsOptions;

  constructor(options: ClusterConditionsOptions) {
    this.#options = options;
  }

  ofThisNode(): Promise<OwnReport> {
    return this.#options.main.call("readConditions", "live");
  }

  here(): Promise<OwnReport> {
    return this.#options.main.call("readConditions", "all");
  }

  async everywhere(): Promise<ClusterReport> {
    const { thread, membership, links } = this.#options;
    const others = [...membership.withClusterPort].filter(
      // Waiting for a member that is known to be down would use up most of the caller's time.
      ([, { incarnation: id, isConnected }]) => id !== links.self && (isConnected || links.reaches(id)),
    );
    const [own, ...lists] = await Promise.all([this.here(), ...others.map(([, one]) => this.#query(one))]);
    const reports = others.flatMap(([name], at) => (lists[at] ? [[name, lists[at]] as const] : []));
    return combine(own, new Map([[own.name, own], ...reports]), thread.clock.wallMs());
  }

  /** Whether the member's first request thread responds. */
  async responds(member: MemberView): Promise<boolean> {
    return (await this.#query(member)) !== undefined;
  }

  async #query({ incarnation, isSealed }: MemberView): Promise<NodeReport | undefined> {
    // It cannot prove that it holds the root key, so it announces its conditions on the Raft port.
    if (isSealed) return undefined;
    return await this.#options.links.calls
      .call(incarnation, "Conditions", {}, TIMEOUT_MS)
      .catch(() => undefined);
  }
}
