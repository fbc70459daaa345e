// Nothing happens to the nodes, at half of what they can take: nobody may ask for an election.

import { requestOf } from "../kv/kv-requests.ts";
import { Load } from "../load/load.ts";
import type { Row } from "../report/report.ts";
import type { AppCluster } from "./app-cluster.ts";

const CONNECTIONS = 32;
const KEYS = 1000;
const PROBE_MS = 5000;
const CAMPAIGN = /raft role: role=(pre-)?candidate/g;

export async function calm(app: AppCluster, minutes: number): Promise<Row> {
  const { cluster, token } = app;
  const target = app.targetOf(await cluster.leader());
  const order = { target, connections: CONNECTIONS, request: requestOf("kv2 write", token), keys: KEYS };
  const most = await rateOf(order);
  using load = await Load.open({ ...order, perSecond: most / 2 });
  const campaigns = (): number => [...cluster.output.matchAll(CAMPAIGN)].length;
  const before = campaigns();
  const { perSecond } = await load.slice(minutes * 60_000);
  return { name: "calm", figures: { minutes, perSecond, campaigns: campaigns() - before } };
}

async function rateOf(order: Parameters<typeof Load.open>[0]): Promise<number> {
  using load = await Load.open(order);
  await load.slice(PROBE_MS);
  return (await load.slice(PROBE_MS)).perSecond;
}
