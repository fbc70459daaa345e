// One question to both servers in turns, and what came of it side by side.
import type { AppCluster } from "../cluster/app-cluster.ts";
import { type Contestant, contest } from "../load/contest.ts";
import { Load } from "../load/load.ts";
import type { LoadPlan } from "../load/load-plan.ts";
import { readsBeside } from "../load/reads-beside.ts";
import { warmUp } from "../load/warm-up.ts";
import { rssAnonMiB } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import type { Row } from "../report/report.ts";
import { type CertificateRow, isCertificateRow } from "./certificate-requests.ts";
import { isDatabaseRow, MAX_WARMUP_ACCOUNTS } from "./database-requests.ts";
import { type OpenbaoRow, requestFor } from "./login-requests.ts";

export interface OpenbaoRunOptions extends LoadPlan {
  readonly app: AppCluster;
  readonly openbao: VaultCluster;
}

/** New keys take so long that the rest counts little: fewer answers do. */
function warmupFor(row: OpenbaoRow): number {
  if (row.startsWith("issue rsa")) return 50;
  if (isDatabaseRow(row)) return MAX_WARMUP_ACCOUNTS;
  return isCertificateRow(row) ? 4000 : Number.POSITIVE_INFINITY;
}

/** The largest node of each. */
export function memoryBeside({ app, openbao }: Pick<OpenbaoRunOptions, "app" | "openbao">): Row {
  const most = (pids: readonly number[]): number => Math.max(...pids.map(rssAnonMiB));
  return {
    name: "memory after the run",
    figures: {
      rssAnonMiB: most(app.cluster.nodes.map(({ pid }) => pid)),
      theirRssAnonMiB: most(openbao.pids),
    },
  };
}

const READING_CONNECTIONS = 32;
const ISSUING_CONNECTIONS = 8;

/** kv reads while other clients issue as many certificates as they get. */
export async function readsBesideIssuing(
  { app, rounds, sliceMs }: OpenbaoRunOptions,
  row: CertificateRow,
): Promise<Row> {
  const target = app.targetOf(await app.cluster.leader());
  const load = (asked: OpenbaoRow, connections: number) => ({
    target,
    connections,
    keys: app.keys,
    request: requestFor(asked, app.token),
  });
  const reading = load("kv2 read", READING_CONNECTIONS);
  const figures = await readsBeside({ reading, other: load(row, ISSUING_CONNECTIONS), rounds, sliceMs });
  return { name: `kv2 read at a quarter, beside ${row}`, figures: { ...figures } };
}

export async function besideOpenbao(
  options: OpenbaoRunOptions,
  row: OpenbaoRow,
  connections: number,
): Promise<Row> {
  const { app, openbao, warmupResponses } = options;
  const { keys, cluster } = app;
  const leader = app.targetOf(await cluster.leader());
  const entrants = [
    { name: "openbao", target: openbao.target, token: openbao.token, serverPid: openbao.pids },
    { name: "coffer", target: leader, token: app.token, serverPid: cluster.nodes.map(({ pid }) => pid) },
  ].map(({ token, ...entrant }) => ({ ...entrant, keys, request: requestFor(row, token) }));
  // Compiled ahead of time, OpenBao has only caches to warm. All before the first is entered: idle connections are closed.
  const enough = Math.min(warmupResponses, warmupFor(row));
  for (const entrant of entrants) {
    await warmUp(entrant, entrant.name === "coffer" ? enough : Math.min(enough, keys));
  }
  using loads = new DisposableStack();
  const contestants: Contestant[] = [];
  for (const { name, serverPid, ...question } of entrants) {
    contestants.push({ name, serverPid, load: loads.use(await Load.open({ ...question, connections })) });
  }
  const [theirs, ours] = await contest(contestants, options);
  if (!theirs || !ours) throw new TypeError("two took part");
  const { share, ...figures } = ours;
  return {
    name: `${row}, ${connections} conn`,
    figures: {
      ...figures,
      ofTheirs: share,
      theirPerSecond: theirs.perSecond,
      theirP50Ms: theirs.p50Ms,
      theirP99Ms: theirs.p99Ms,
      theirCpuUs: theirs.cpuUs,
    },
  };
}
