// The state of the cluster in one line, below the heading of a screen.
import { fill, t } from "../../texts/texts.ts";
import { nodeState } from "../start/node-state.ts";
import { impairedMembers, type Member, toleranceOf } from "./tolerance.ts";

export function Health({ members }: { members: readonly Member[] }) {
  const nodes = members.length;
  if (nodes === 0) return null;
  const count = toleranceOf(members, nodeState.value?.storageType);
  const tolerance =
    nodes === 1 ? t.oneNode : fill([t.toleratesNone, t.toleratesOne][count] ?? t.tolerates, { nodes, count });
  const names = impairedMembers(members)
    .map(({ id }) => id)
    .join(", ");
  if (names === "") return <p class="muted">{tolerance}</p>;
  return (
    <p class={count === 0 ? "notice bad" : "notice warn"} role="status">
      <strong>{fill(t.degraded, { names })}</strong> {tolerance}
    </p>
  );
}
