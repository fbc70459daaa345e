// Decides whether a build may join a cluster or replace its members, and in which order.

import type { Check } from "#lib/base/check.ts";
import { whyTooOld } from "#lib/base/version.ts";

export interface ProgramVersion {
  /** With the commit, as in `1.2.3+30824c2d1f0a`. */
  readonly version: string;
  /** The highest format that it reads. `undefined`: the member has not reported it. */
  readonly featureLevel: number | undefined;
}

export interface RunningMember extends ProgramVersion {
  readonly name: string;
  readonly role: "leader" | "voter" | "non-voter";
  readonly isHealthy: boolean;
}

export interface RunningCluster {
  readonly members: readonly RunningMember[];
  /** How many voters may fail without an outage. */
  readonly failureTolerance: number;
}

export function upgradePlan(program: Required<ProgramVersion>, cluster: RunningCluster): Check[] {
  const { members } = cluster;
  const level = program.featureLevel ?? 0;
  const newer = members.filter(({ featureLevel = 0 }) => featureLevel > level);
  const checks = members.map((member) => memberCheck(member, level));
  const tooOld = members.map(({ version }) => whyTooOld(version)).find(Boolean);
  if (tooOld) return [...checks, { name: "this version", status: "fail", message: tooOld }];
  if (newer.length > 0) {
    const names = newer.map(({ name }) => name).join(", ");
    const message = `${program.version} is older than ${names}, and exits at the first record it cannot read`;
    const advice = `Install ${newer[0]?.version} or a later version here. To roll back, see docs/operate/upgrading.md, "Rollback".`;
    return [...checks, { name: "this version", status: "warn", message, advice }];
  }
  const others = members.filter(({ version }) => version !== program.version);
  const message = `${program.version} can join the cluster and replace any member`;
  if (others.length === 0)
    return [...checks, { name: "this version", status: "ok", message: `all members run ${program.version}` }];
  return [...checks, { name: "this version", status: "ok", message }, tolerance(cluster), order(others)];
}

function memberCheck({ name, role, version, isHealthy, featureLevel }: RunningMember, level: number): Check {
  const formats = featureLevel === undefined ? "" : `, reads formats up to ${featureLevel} of ${level}`;
  const message = `${version || "has not reported yet"}${formats}`;
  if (isHealthy) return { name: `${name} (${role})`, status: "ok", message };
  const advice =
    "Unseal, restart or remove it before you stop another member. For details, run operator raft autopilot state.";
  return { name: `${name} (${role})`, status: "fail", message: `${message}, not healthy`, advice };
}

function tolerance({ failureTolerance, members }: RunningCluster): Check {
  const name = "restarts";
  if (failureTolerance > 0)
    return { name, status: "ok", message: "the cluster stays available while one member restarts" };
  return members.length === 1
    ? { name, status: "warn", message: "clients wait while the only member restarts" }
    : {
        name,
        status: "fail",
        message: "the cluster cannot currently tolerate the loss of a voter",
        advice: "Wait until all members are healthy.",
      };
}

function order(others: readonly RunningMember[]): Check {
  // A leader that is restarted early may hand over to a member that is restarted next.
  const leaderLast = others.toSorted((a, b) => Number(a.role === "leader") - Number(b.role === "leader"));
  const message = `take a snapshot, then upgrade ${leaderLast.map(({ name }) => name).join(", then ")}`;
  const advice = "After each node, wait until all members are healthy. See docs/operate/upgrading.md.";
  return { name: "order", status: "ok", message, advice };
}
