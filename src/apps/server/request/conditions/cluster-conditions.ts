// Collects the conditions of all members, over the connections that forward requests.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { ofAbsence } from "#core/verification/conditions/cluster-rules.ts";
import { type Condition, finding } from "#core/verification/conditions/condition.ts";
import type { ClusterReport, ConditionSource } from "#core/verification/conditions/conditions-path.ts";
import type { MainMethods } from "../../links/main-messages.ts";
import type { Rpc } from "../../links/rpc.ts";
import type { RequestThreadData } from "../../main/thread-data.ts";
import { pause } from "../../system-clock.ts";
import { queryMember } from "../forwarding/member-request.ts";
import type { RequestForwarding } from "../forwarding/request-forwarding.ts";

/** A form of an older question, to which earlier releases respond without a list instead of failing. */
export interface ConditionsRequest {
  readonly kind: "figures";
  readonly conditions: true;
}

interface NodeList {
  readonly conditions: readonly Condition[];
}

interface ClusterConditionsOptions {
  readonly data: Pick<RequestThreadData, "record">;
  readonly thread: Pick<CoreResources, "clock">;
  readonly main: Rpc<MainMethods>;
  readonly membership: Pick<MembershipOperations, "withClusterPort" | "nameOf">;
  readonly forwarding: Pick<RequestForwarding, "self" | "forward">;
}

/** `operator health` responds within two seconds, also while a member hangs. */
const TIMEOUT_MS = 1000;
const QUESTION: ConditionsRequest = { kind: "figures", conditions: true };

export class ClusterConditions implements ConditionSource {
  readonly #options: ClusterConditionsOptions;

  constructor(options: ClusterConditionsOptions) {
    this.#options = options;
  }

  ofThisNode(): Promise<readonly Condition[]> {
    return this.#options.main.call("readConditions", "live");
  }

  async here(): Promise<NodeList> {
    return { conditions: await this.#options.main.call("readConditions", "all") };
  }

  async everywhere(): Promise<ClusterReport> {
    const { data, thread, membership, forwarding } = this.#options;
    const others = [...membership.withClusterPort].filter(([, one]) => one.incarnation !== forwarding.self);
    const [own, ...lists] = await Promise.all([this.here(), ...others.map(([, one]) => this.#ask(one))]);
    const reported = [own, ...lists].flatMap((list) => list?.conditions ?? []);
    const isExplained = (node: string): boolean =>
      reported.some((one) => one.node === node && (one.name === "member-missing" || one.name === "sealed"));
    const ofSilent = others.flatMap(([node, member], at) => {
      if (lists[at] || isExplained(node)) return [];
      const [why = finding("node-unchecked", { node })] = ofAbsence(node, member);
      return { ...why, sinceMs: thread.clock.wallMs() };
    });
    const responding = others.flatMap(([node], at) => (lists[at] ? [node] : []));
    return {
      nodes: [membership.nameOf(forwarding.self) ?? data.record.nodeId, ...responding].sort(),
      conditions: [...reported, ...ofSilent],
    };
  }

  /** Whether the member's first request thread responds, in any version. */
  async responds(member: MemberView): Promise<boolean> {
    return (await this.#query(member)) !== undefined;
  }

  /** @returns `undefined` if the member does not report */
  async #ask(member: MemberView): Promise<NodeList | undefined> {
    const list = await this.#query(member);
    return Array.isArray(list?.conditions) ? list : undefined;
  }

  async #query({ incarnation, apiAddr, isSealed }: MemberView): Promise<NodeList | undefined> {
    const { forwarding, thread } = this.#options;
    // It cannot prove that it holds the root key.
    if (isSealed) return undefined;
    const to = { id: incarnation, apiAddress: apiAddr };
    const untilMs = thread.clock.monotonicMs() + TIMEOUT_MS;
    const query = queryMember(forwarding, thread.clock, { to, question: QUESTION, untilMs });
    return (await Promise.race([query.catch(() => {}), pause(TIMEOUT_MS)])) as NodeList | undefined;
  }
}
