// A client asks for one account of a PostgreSQL after the other: how many kv writes each costs beyond the time of its own statements.
// `npm run bench -- accounts [--quick] [--json FILE] [--nodes 1] [--rounds N] [--slice-ms N] [--directory D]`. Exits 1 when a gate
// is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { Postgresql } from "#test/databases/postgresql.ts";
import { AppCluster } from "./cluster/app-cluster.ts";
import { requestOf } from "./kv/kv-requests.ts";
import { contest, type Standing } from "./load/contest.ts";
import { Load } from "./load/load.ts";
import { LOAD_OPTIONS } from "./load/load-options.ts";
import { loadPlan } from "./load/load-plan.ts";
import type { RequestParts } from "./load/request-parts.ts";
import { warmUp } from "./load/warm-up.ts";
import {
  accountRequest,
  MAX_WARMUP_ACCOUNTS,
  prepareAccounts,
  prepareDatabase,
  withoutServer,
} from "./openbao/database-requests.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport } from "./report/report.ts";

const KEYS = 1000;
const ACCOUNT = "database member";
/** Two commits, and what a lease needs beside them. */
const MAX_WRITES = 4;

const options = readOptions({ ...LOAD_OPTIONS, nodes: 1 });
const { quick: isQuick, json, directory, nodes } = options;
const plan = loadPlan(options);
const { warmupResponses } = plan;
const scratch = mkdtempSync(join(directory, "coffer-bench-accounts-"));
const report = newReport("accounts", { ...plan, connections: 1, nodes });

try {
  await using app = await AppCluster.start(scratch, nodes);
  await using database = await Postgresql.start();
  await prepareDatabase(database);
  const leader = await app.cluster.leader();
  await prepareAccounts(app.cluster.root(leader), database, 1);
  await app.fill(KEYS);
  const order = (request: RequestParts) => ({
    target: app.targetOf(leader),
    request,
    keys: KEYS,
    connections: 1,
  });
  const [write, account] = [
    order(requestOf("kv2 write", app.token)),
    order(accountRequest(ACCOUNT, app.token)),
  ];
  await warmUp(write, warmupResponses);
  await warmUp(account, Math.min(warmupResponses, MAX_WARMUP_ACCOUNTS));
  using writes = await Load.open(write);
  using accounts = await Load.open(account);
  const serverPid = app.cluster.nodes.map(({ pid }) => pid);
  const [ofWrite, ofAccount] = await contest(
    [
      { name: "kv2 write", load: writes, serverPid },
      { name: ACCOUNT, load: accounts, serverPid },
    ],
    plan,
  );
  if (!ofWrite || !ofAccount) throw new TypeError("two took part");
  const statements = await withoutServer(database, ACCOUNT, { connections: 1, ms: 3 * plan.sliceMs });
  const besideStatementsMs = ofAccount.p50Ms - (statements.figures.p50Ms ?? Number.NaN);
  const figures = {
    inKvWrites: besideStatementsMs / ofWrite.p50Ms,
    cpuInKvWrites: ofAccount.cpuUs / ofWrite.cpuUs,
  };
  const rowOf = (name: string, { p50Ms, cpuUs }: Standing) => ({ name, figures: { p50Ms, cpuUs } });
  report.rows.push(rowOf("kv2 write, 1 conn", ofWrite), rowOf(`${ACCOUNT}, 1 conn`, ofAccount), statements, {
    name: "an account beyond its statements",
    figures,
  });
  report.gates = [atMost("an account beyond its statements, in kv writes", figures.inKvWrites, MAX_WRITES)];
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
