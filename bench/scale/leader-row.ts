// What it costs the leader of a cluster to confirm its leadership before reads.
import { fillKv } from "../kv/fill-kv.ts";
import { requestOf } from "../kv/kv-requests.ts";
import { type Contestant, contest } from "../load/contest.ts";
import { Load } from "../load/load.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import type { Row } from "../report/report.ts";

const KEYS = 1000;
const CONNECTIONS = 32;

export async function readsAtLeader(
  single: VaultCluster,
  cluster: VaultCluster,
  plan: { readonly responses: number; readonly rounds: number },
): Promise<Row> {
  using loads = new DisposableStack();
  const contestants: Contestant[] = [];
  for (const { target, token, pids } of [single, cluster]) {
    await fillKv({ target, token, keys: KEYS, rows: ["kv2 write"] });
    const order = { target, connections: CONNECTIONS, request: requestOf("kv2 read", token), keys: KEYS };
    const load = loads.use(await Load.open(order));
    await load.responses(plan.responses);
    contestants.push({ name: `${pids.length} nodes`, load, serverPid: pids });
  }
  const [alone, leader] = await contest(contestants, { rounds: plan.rounds, sliceMs: 300 });
  if (!alone || !leader) throw new TypeError("both servers took part");
  return {
    name: "KV v2 reads at the leader of three nodes, relative to a single node",
    figures: { ratio: leader.share, perSecond: leader.perSecond, singlePerSecond: alone.perSecond },
  };
}
