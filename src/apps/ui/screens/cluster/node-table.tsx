// The members of the cluster with their state and load.
import { commandLine } from "#lib/base/shell-word.ts";
import { send } from "../../api/client.ts";
import { Button, IconButton } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { May } from "../../parts/may.tsx";
import { useStore } from "../../state/store.ts";
import { fill, numberText, sizeText, t } from "../../texts/texts.ts";
import { nodeState } from "../start/node-state.ts";
import { isEnteringKeys } from "../start/sealed-others.tsx";
import type { History, NodeFigures } from "./figures.ts";
import { toleranceOf } from "./tolerance.ts";
import type { ClusterNode } from "./watch-cluster.ts";
import type { LiveCondition } from "./watch-conditions.ts";

interface NodeTableProps {
  nodes: readonly ClusterNode[];
  incidents: readonly LiveCondition[];
  history: History;
  run(action: () => Promise<unknown>): Promise<void>;
}

export function NodeTable({ nodes, incidents, history, run }: NodeTableProps) {
  const takesKeys = useStore(nodeState)?.hasAutoUnseal !== true;
  if (nodes.length === 0) return null;
  return (
    <section class="panel" aria-label={t.nodes}>
      <div class="wide-table">
        <table>
          <thead>
            <tr>
              <th scope="col">{t.node}</th>
              <th scope="col">{t.state}</th>
              {[t.answersItself, t.forwards, t.lag, t.disk].map((label) => (
                <th key={label} scope="col" class="amount">
                  {label}
                </th>
              ))}
              <td />
            </tr>
          </thead>
          <tbody>
            {nodes.map((node) => (
              <NodeRow
                key={node.id}
                node={node}
                incidents={incidents.filter((one) => one.node === node.id)}
                figures={history.nodes.get(node.id)}
                isSealed={history.sealed.includes(node.id)}
                takesKeys={takesKeys}
                onRemove={() => run(() => remove(node, nodes))}
              />
            ))}
          </tbody>
        </table>
      </div>
      {!takesKeys &&
        nodes
          .filter(
            ({ id }) =>
              history.sealed.includes(id) &&
              !incidents.some(({ node, name }) => node === id && name !== "sealed"),
          )
          .map(({ id }) => (
            <p key={id}>
              <strong>{id}</strong>: {t.sealUntilRestart}
            </p>
          ))}
      <p class="hint">{t.servesHint}</p>
    </section>
  );
}

interface NodeRowProps {
  node: ClusterNode;
  incidents: readonly LiveCondition[];
  figures: NodeFigures | undefined;
  isSealed: boolean;
  /** Whether the nodes need unseal keys, because there is no auto-unseal. */
  takesKeys: boolean;
  onRemove(): void;
}

function NodeRow({ node, incidents, figures, isSealed, takesKeys, onRemove }: NodeRowProps) {
  const { latest, paces } = figures ?? { latest: undefined, paces: [] };
  const pace = paces.at(-1);
  // These have tags of their own.
  const tagged = [isSealed && "sealed", node.withoutContactMs !== undefined && "member-missing"];
  const others = new Map(incidents.flatMap((one) => (tagged.includes(one.name) ? [] : [[one.name, one]])));
  return (
    <tr data-node={node.id}>
      <th scope="row">
        {node.id}
        <span class="code muted">{node.address}</span>
      </th>
      <td>
        <span class="tags">
          <StateTag node={node} incidents={incidents} />
          {isSealed && <span class="tag bad">{t.isSealed}</span>}
          {Array.from(others.values(), ({ name, title, kind }) => (
            <span key={name} class={kind === "failure" ? "tag bad" : "tag warn"} lang="en">
              {title}
            </span>
          ))}
          {!node.isVoter && <span class="tag">{t.noVote}</span>}
          {node.place !== "" && <span class="tag">{node.place}</span>}
          {node.site !== "" && <span class="tag">{siteText(node)}</span>}
        </span>
      </td>
      <Amount label={t.answersItself} count={latest?.requests} perSecond={pace?.requestsPerSecond} />
      <Amount label={t.forwards} count={latest?.forwarded} perSecond={pace?.forwardsPerSecond} />
      <td class="amount" data-label={t.lag}>
        {numberText(node.lag)}
      </td>
      <td class="amount" data-label={t.disk}>
        {latest ? sizeText(latest.storedBytes) : "–"}
        <span class="muted">{latest ? fill(t.free, { size: sizeText(latest.freeBytes) }) : NOTHING}</span>
      </td>
      <td>
        {isSealed && takesKeys && (
          <Button
            class="small"
            aria-label={`${t.unsealNode}: ${node.id}`}
            text={t.unsealNode}
            onClick={() => isEnteringKeys.set(true)}
          />
        )}
        {!node.isLeader && (
          <May to={["write"]} at="sys/storage/raft/remove-peer">
            <IconButton icon="trash" label={`${t.removeNode}: ${node.id}`} onClick={onRemove} />
          </May>
        )}
      </td>
    </tr>
  );
}

function StateTag({ node, incidents }: Pick<NodeRowProps, "node" | "incidents">) {
  const { withoutContactMs, isLeader } = node;
  if (withoutContactMs !== undefined)
    return <span class="tag bad">{fill(t.silent, { seconds: Math.ceil(withoutContactMs / 1000) })}</span>;
  // Without a leader, the request for the members takes seconds to fail, so the role is out of date.
  if (isLeader && incidents.some(({ name }) => name === "no-leader")) return null;
  const isFailing = incidents.some(({ kind }) => kind === "failure");
  const healthy = isLeader ? "tag good leader" : "tag good";
  return <span class={isFailing ? "tag" : healthy}>{isLeader ? t.leads : t.follows}</span>;
}

/** With the delay between it and the leader. */
function siteText({ site, roundTripMs, isLeader }: ClusterNode): string {
  return isLeader ? site : `${site} · ${numberText(roundTripMs)} ms`;
}

/** A non-breaking space keeps the line's height. */
const NOTHING = "\u00a0";

interface AmountProps {
  label: string;
  count: number | undefined;
  perSecond: number | undefined;
}

/** The total since the start of the node, and the current rate per second. */
function Amount({ label, count, perSecond }: AmountProps) {
  return (
    <td class="amount" data-label={label}>
      {count === undefined ? "–" : numberText(count)}
      <span class="muted">
        {perSecond === undefined ? NOTHING : fill(t.perSecond, { count: numberText(perSecond) })}
      </span>
    </td>
  );
}

async function remove({ id }: ClusterNode, nodes: readonly ClusterNode[]): Promise<void> {
  const left = nodes.filter((node) => node.id !== id);
  const values = { id, nodes: left.length, tolerance: toleranceOf(left, nodeState.value?.storageType) };
  if (!(await confirmed(fill(t.removeNodeQuestion, values), t.removeNode))) return;
  const command = commandLine("vault operator raft remove-peer", {}, id);
  await send({ method: "POST", path: "sys/storage/raft/remove-peer", body: { server_id: id }, command });
}
