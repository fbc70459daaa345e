// What operators and autopilot do at a primary that is cut off from its DR secondaries and keeps running.
import { DEFAULT_AUTOPILOT } from "#cluster/membership/autopilot/autopilot-config.ts";
import { autopilotStep, healthOf } from "#cluster/membership/autopilot/autopilot-plan.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { ConfChangeStep } from "#raft/core/confchange/conf-change.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import type { Write } from "#storage/kv-store.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { KEY_CHANGES, keyWrites } from "./site-keys.ts";

export const INCIDENTS = [...KEY_CHANGES, "remove-peer", "demotion", "autopilot cleanup"] as const;
export type Incident = (typeof INCIDENTS)[number];

export interface Partition {
  readonly leader: SimulatedMachine;
  /** The sites, the leader's first. It reaches no other. */
  readonly sites: readonly (readonly SimulatedMachine[])[];
  readonly random: SeededRandom;
}

/** What the leader proposes. */
export type IncidentPlan = { readonly writes: Write[] } | { readonly steps: ConfChangeStep[] };

const CLEANUP = { ...DEFAULT_AUTOPILOT, cleansUpDeadServers: true, minQuorum: 3 };

export function planOf(incident: Incident, partition: Partition): IncidentPlan {
  const { leader, sites, random } = partition;
  const [own = [], ...others] = sites;
  switch (incident) {
    case "remove-peer": {
      const removed = others.flat().filter(() => random.chance(0.8));
      return { steps: removed.map(({ id }) => ({ action: "remove", nodeId: id })) };
    }
    case "demotion": {
      const follower = own.find((machine) => machine !== leader);
      return { steps: follower ? [{ action: "add-learner", nodeId: follower.id }] : [] };
    }
    case "autopilot cleanup":
      return { steps: cleanupOf(partition) };
    default:
      return { writes: keyWrites(incident, leader, random) };
  }
}

/** The removals of autopilot once the other sites have been silent for its threshold. */
function cleanupOf({ leader, sites }: Partition): ConfChangeStep[] {
  const membership = leader.process?.node?.log.membership;
  if (!membership) return [];
  let members = allMembers(membership).map((incarnation) => {
    const site = sites.findIndex((machines) => machines.some(({ id }) => id === incarnation));
    const isVoter = membership.voters.includes(incarnation);
    const [heardMsAgo, connectedForMs] = site === 0 ? [0, CLEANUP.deadMs] : [CLEANUP.deadMs, 0];
    const member = {
      incarnation,
      isLeader: incarnation === leader.id,
      isVoter,
      wantsVote: isVoter,
      match: 1,
    };
    return healthOf({ ...member, site: String(site), heardMsAgo, connectedForMs }, CLEANUP, 1);
  });
  const steps: ConfChangeStep[] = [];
  for (;;) {
    const step = autopilotStep(members, CLEANUP, 1);
    if (step?.kind !== "remove") return steps;
    steps.push({ action: "remove", nodeId: step.incarnation });
    members = members.filter(({ incarnation }) => incarnation !== step.incarnation);
  }
}
