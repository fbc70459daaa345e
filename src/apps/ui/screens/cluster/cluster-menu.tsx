// Actions on the whole cluster, with a description of their effects.
import { shellWord } from "#lib/base/shell-word.ts";
import { ask } from "../../api/client.ts";
import { currentAddress, shownAddress } from "../../api/nodes.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { May } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { fill, t } from "../../texts/texts.ts";
import { checkNode, type NodeState } from "../start/node-state.ts";
import type { ClusterNode } from "./watch-cluster.ts";

interface ClusterMenuProps {
  nodes: readonly ClusterNode[];
  state: NodeState | undefined;
  run(action: () => Promise<unknown>): Promise<void>;
}

export function ClusterMenu({ nodes, state, run }: ClusterMenuProps) {
  const stepDown = async (): Promise<void> => {
    const leader = nodes.find(({ isLeader }) => isLeader)?.id ?? "";
    const question = nodes.length === 1 ? t.stepDownAlone : fill(t.stepDownQuestion, { leader });
    if (!(await confirmed(question, t.stepDown))) return;
    await ask({ method: "POST", path: "sys/step-down", command: "vault operator step-down" });
  };
  const moveTo = async (site: string): Promise<void> => {
    if (!(await confirmed(fill(t.moveSiteQuestion, { site }), fill(t.moveSite, { site })))) return;
    const command = `coffer operator site move ${shellWord(site)}`;
    await ask({ method: "POST", path: "sys/site/move", body: { site }, command });
  };
  const seal = async (): Promise<void> => {
    const address = currentAddress();
    const id = nodes.find(({ from }) => from === address)?.id ?? shownAddress(address);
    if (!(await confirmed(sealQuestion(id, nodes, state), t.seal))) return;
    await ask({ method: "POST", path: "sys/seal", command: "vault operator seal" });
    await checkNode();
  };
  return (
    <Menu>
      <May to={["write", "sudo"]} at="sys/step-down">
        <Button text={t.stepDown} onClick={() => run(stepDown)} />
      </May>
      <May to={["write", "sudo"]} at="sys/site/move">
        {followingSites(nodes).map((site) => (
          <Button key={site} text={fill(t.moveSite, { site })} onClick={() => run(() => moveTo(site))} />
        ))}
      </May>
      <May to={["write", "sudo"]} at="sys/seal">
        <Button class="danger" text={t.seal} onClick={() => run(seal)} />
      </May>
    </Menu>
  );
}

function followingSites(nodes: readonly ClusterNode[]): readonly string[] {
  const main = nodes.find(({ isLeader }) => isLeader)?.site ?? "";
  const sites = new Set(nodes.map(({ site }) => site));
  return main === "" ? [] : [...sites].filter((site) => site !== main && site !== "").sort();
}

/** Sealed nodes keep their vote, but at least one unsealed node is needed as leader. */
function sealQuestion(id: string, nodes: readonly ClusterNode[], state: NodeState | undefined): string {
  const others = nodes.filter((node) => node.id !== id && node.withoutContactMs === undefined).length;
  const consequence = others > 0 ? fill(t.sealOthers, { count: others }) : t.sealAlone;
  const way = state?.hasAutoUnseal
    ? t.sealUntilRestart
    : fill(t.sealUntilKeys, { count: state?.threshold ?? 1 });
  return [fill(t.sealQuestion, { id }), way, consequence].join(" ");
}
