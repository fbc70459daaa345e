// The state of the cluster in one line, below the heading of a screen. It is never better than the verdict.
import { fill, instantText, t } from "../../texts/texts.ts";
import { nodeState } from "../start/node-state.ts";
import { impairedMembers, toleranceOf } from "./tolerance.ts";
import type { ClusterView } from "./watch-cluster.ts";
import { type ConditionList, incidentsOf } from "./watch-conditions.ts";

interface HealthProps {
  cluster: ClusterView | undefined;
  list: ConditionList | undefined;
}

export function Health({ cluster, list }: HealthProps) {
  const { nodes: members = [], error, answered = "" } = cluster ?? {};
  const unknown =
    error === undefined || answered === "" ? "" : fill(t.stateUnknown, { time: instantText(answered) });
  const verdict = list?.verdict;
  if (verdict?.canWrite === false)
    return (
      <p class="notice bad" role="status">
        <strong>{verdict.canRead ? t.cannotWrite : t.cannotServe}</strong> {unknown}
      </p>
    );
  if (unknown !== "")
    return (
      <p class="notice warn" role="status">
        {unknown}
      </p>
    );
  const nodes = members.length;
  // Without the cluster's list, only this node's failures are known.
  if (nodes === 0 || (list?.scope === "node" && incidentsOf(list).length > 0)) return null;
  const count = verdict?.needed.length ? 0 : toleranceOf(members, nodeState.value?.storageType);
  const tolerance =
    nodes === 1 ? t.oneNode : fill([t.toleratesNone, t.toleratesOne][count] ?? t.tolerates, { nodes, count });
  const impaired = [...impairedMembers(members).map(({ id }) => id), ...failingNodes(list)];
  const names = [...new Set(impaired)].sort().join(", ");
  if (names === "") return <p class="muted">{tolerance}</p>;
  return (
    <p class={count === 0 ? "notice bad" : "notice warn"} role="status">
      <strong>{fill(t.degraded, { names })}</strong> {verdict?.canWrite && `${t.stillServes} `}
      {tolerance}
    </p>
  );
}

function failingNodes(list: ConditionList | undefined): string[] {
  return incidentsOf(list).flatMap(({ kind, node }) => (kind === "failure" && node !== "" ? [node] : []));
}
