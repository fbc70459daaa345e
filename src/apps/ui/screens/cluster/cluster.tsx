import { commandLine } from "#lib/base/shell-word.ts";
import { send } from "../../api/client.ts";
import { currentAddress, shownAddress } from "../../api/nodes.ts";
import { hasStatus } from "../../api/read.ts";
import { session } from "../../api/session.ts";
import { Button } from "../../parts/button.tsx";
import { Cards } from "../../parts/cards.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Head } from "../../parts/crumbs.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { May, useOffered } from "../../parts/may.tsx";
import { Menu } from "../../parts/menu.tsx";
import { Failure, isWithoutLeader, messageOf, Notice, Waiting } from "../../parts/notice.tsx";
import { ACTIVITY, SEES_ACTIVITY } from "../../state/activity.ts";
import { type Destination, type Right, screenIn } from "../../state/destination.ts";
import { useStore } from "../../state/store.ts";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { ApiScreen } from "../api/api-screen.tsx";
import { checkNode, type NodeState, nodeState } from "../start/node-state.ts";
import { SealedOthers } from "../start/sealed-others.tsx";
import { Charts } from "./chart.tsx";
import { Incidents, SetupAdvice } from "./conditions.tsx";
import { Expiring } from "./expiring.tsx";
import { Failover } from "./failover.tsx";
import { Health } from "./health.tsx";
import { NodeTable } from "./node-table.tsx";
import { Snapshots } from "./snapshots.tsx";
import { hasSuccessor } from "./tolerance.ts";
import { AUTOPILOT, type ClusterNode, useCluster } from "./watch-cluster.ts";
import { incidentsOf, useConditions } from "./watch-conditions.ts";
import { useFigures } from "./watch-figures.ts";

export function Cluster({ segments }: { segments: readonly string[] }) {
  const Screen = screenIn(OF_CLUSTER, segments);
  const isInRoot = (useStore(session)?.home ?? "") === "";
  if (Screen) return <Screen segments={segments.slice(1)} />;
  return isInRoot ? <Overview /> : <PartOfCluster />;
}

/** One of them is enough to be offered the area. */
export function rightsForCluster(): readonly Right[] {
  const ofNodes = [AUTOPILOT, "sys/metrics"].map((at): Right => ({ at, to: ["read"] }));
  return [...ofNodes, ...OF_CLUSTER.flatMap(({ needs }) => needs ?? [])];
}

function AllSettings({ segments }: { segments: readonly string[] }) {
  return <ApiScreen mount="sys/" type="system" rest={segments.join("/")} area={[t.cluster, "cluster/"]} />;
}

/** For users in a namespace, who are denied all node information. */
function PartOfCluster() {
  return (
    <>
      <Head title={t.cluster} />
      <Notice kind="plain">{t.ofWholeCluster}</Notice>
      <Cards of={OF_CLUSTER} />
    </>
  );
}

const AREA: readonly Destination[] = [
  { text: "cluster", icon: "cluster", Screen: Cluster, needsOne: rightsForCluster },
];

function Overview() {
  const cluster = useCluster();
  const list = useConditions();
  const history = useFigures();
  const node = useStore(nodeState);
  const { error, run } = useAction();
  const hasNoLeader =
    isWithoutLeader(cluster?.error) || (cluster?.error !== undefined && list?.verdict?.canWrite === false);
  const nodes = cluster?.nodes ?? [];
  const sealed = node?.hasAutoUnseal ? [] : nodes.filter(({ id }) => history.sealed.includes(id));
  const isOffered = useOffered(AREA).length > 0;
  const mayNotSee = hasStatus(cluster?.error, 403);
  return (
    <>
      <Head title={node?.clusterName || t.cluster} status={<Health cluster={cluster} list={list} />}>
        <ClusterMenu nodes={nodes} state={node} run={run} />
      </Head>
      {hasNoLeader && incidentsOf(list).length === 0 && (
        <p class="notice bad" role="status">
          {t.noLeader}
        </p>
      )}
      <Failure error={error ?? (mayNotSee || hasNoLeader ? undefined : cluster?.error)} />
      {/* A denial needs no explanation if the user can use other pages here. */}
      {mayNotSee && !isOffered && <Notice kind="plain">{messageOf(cluster?.error)}</Notice>}
      {!cluster && <Waiting />}
      <Incidents list={list} here="cluster/" />
      <Failover />
      <SealedOthers members={sealed} />
      <NodeTable nodes={nodes} incidents={incidentsOf(list)} history={history} run={run} />
      <SetupAdvice list={list} here="cluster/" />
      <Charts history={history} />
      <Snapshots />
      <Cards of={OF_CLUSTER} />
    </>
  );
}

const ARCHIVE = "sys/storage/raft/snapshot";

export const OF_CLUSTER: readonly Destination[] = [
  {
    text: "activity",
    icon: "eye",
    to: "cluster/activity/",
    hint: "activityHint",
    needs: { at: ACTIVITY, to: SEES_ACTIVITY },
    Screen: laterScreen("ActivityScreen"),
  },
  { text: "refusedLately", icon: "eye", to: "", needs: { at: ACTIVITY, to: SEES_ACTIVITY } },
  { text: "newRights", icon: "eye", to: "", needs: { at: ACTIVITY, to: SEES_ACTIVITY } },
  { text: "ending", icon: "certificate", to: "cluster/ending/", hint: "endingHint", Screen: Expiring },
  {
    text: "audit",
    icon: "policy",
    to: "cluster/audit/",
    hint: "auditHint",
    needs: { at: "sys/audit", to: ["read", "sudo"] },
    isOfRoot: true,
    Screen: laterScreen("Audit"),
  },
  {
    text: "recoverData",
    icon: "back",
    to: "cluster/recover/",
    hint: "recoverDataHint",
    needs: { at: `${ARCHIVE}-load`, to: ["write"] },
    isOfRoot: true,
    Screen: laterScreen("Recover"),
  },
  {
    text: "leases",
    icon: "key",
    to: "cluster/leases/",
    hint: "leasesHint",
    needs: { at: "sys/leases/lookup/", to: ["list", "sudo"] },
    Screen: laterScreen("Leases"),
  },
  {
    text: "clients",
    icon: "people",
    to: "cluster/clients/",
    hint: "clientsHint",
    needs: { at: "sys/internal/counters/activity", to: ["read"] },
    isOfRoot: true,
    Screen: laterScreen("Clients"),
  },
  { text: "allSettings", icon: "tools", to: "cluster/sys/", hint: "allSettingsHint", Screen: AllSettings },
  {
    text: "saveSnapshot",
    icon: "download",
    to: "cluster/",
    needs: { at: ARCHIVE, to: ["read"] },
    isOfRoot: true,
  },
  {
    text: "otherCluster",
    icon: "cluster",
    to: "cluster/",
    needs: { at: `${ARCHIVE}-force`, to: ["write"] },
    isOfRoot: true,
  },
  {
    text: "snapshotSchedules",
    icon: "folder",
    to: "cluster/sys/storage/raft/snapshot-auto/config/",
    needs: { at: `${ARCHIVE}-auto/config/daily`, to: ["read", "sudo"] },
    isOfRoot: true,
  },
  {
    text: "leaseQuotas",
    icon: "key",
    to: "cluster/sys/quotas/lease-count/",
    needs: { at: "sys/quotas/lease-count", to: ["list"] },
    isOfRoot: true,
  },
  {
    text: "newAudit",
    icon: "add",
    to: "cluster/audit/",
    needs: { at: "sys/audit/", to: ["write", "sudo"] },
    isOfRoot: true,
  },
  {
    text: "stepDown",
    icon: "cluster",
    to: "cluster/",
    needs: { at: "sys/step-down", to: ["write", "sudo"] },
    isOfRoot: true,
  },
  {
    text: "seal",
    icon: "secret",
    to: "cluster/",
    needs: { at: "sys/seal", to: ["write", "sudo"] },
    isOfRoot: true,
  },
];

interface ClusterMenuProps {
  nodes: readonly ClusterNode[];
  state: NodeState | undefined;
  run(action: () => Promise<unknown>): Promise<void>;
}

function ClusterMenu({ nodes, state, run }: ClusterMenuProps) {
  const stepDown = async (): Promise<void> => {
    const leader = nodes.find(({ isLeader }) => isLeader)?.id ?? t.leads;
    const isAlone = nodes.length > 0 && !hasSuccessor(nodes, leader);
    const question = isAlone ? t.stepDownAlone : fill(t.stepDownQuestion, { leader });
    if (!(await confirmed(question, t.stepDown))) return;
    await send({ method: "POST", path: "sys/step-down", command: "vault operator step-down" });
  };
  const moveTo = async (site: string): Promise<void> => {
    if (!(await confirmed(fill(t.moveSiteQuestion, { site }), fill(t.moveSite, { site })))) return;
    const command = commandLine("coffer operator site move", {}, site);
    await send({ method: "POST", path: "sys/site/move", body: { site }, command });
  };
  const seal = async (): Promise<void> => {
    const address = currentAddress();
    const id = nodes.find(({ from }) => from === address)?.id ?? shownAddress(address);
    if (!(await confirmed(sealQuestion(id, nodes, state), t.seal))) return;
    // The current node may have changed while the question was open.
    const command = commandLine("vault operator seal", { address });
    await send({ method: "POST", path: "sys/seal", address, command });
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

/** @param nodes empty if the user may not read them */
function sealQuestion(id: string, nodes: readonly ClusterNode[], state: NodeState | undefined): string {
  const consequence = hasSuccessor(nodes, id) ? t.sealOthers : t.sealAlone;
  const way = state?.hasAutoUnseal
    ? t.sealUntilRestart
    : fill(t.sealUntilKeys, { count: state?.threshold ?? 1 });
  return [fill(t.sealQuestion, { id }), way, nodes.length > 0 ? consequence : ""].join(" ");
}
