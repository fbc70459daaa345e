// One seed of the application test.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import { until } from "#test/until.ts";
import { Application } from "./application.ts";
import { type Environment, MAX_TTL_SECONDS, startEnvironment } from "./environment.ts";
import { incidentsOf } from "./incidents.ts";
import { Judge } from "./judge.ts";
import { LeakWatch, type Watched } from "./leak-watch.ts";
import { mysqlAccountExpiry, mysqlRootPasswords } from "./mysql-accounts.ts";
import { accountExpiry, jobAccounts, KvWriter, MAX_DROP_DELAY_SECONDS, rootPasswords } from "./observers.ts";

interface RunOptions {
  readonly seed: number;
  /** Repeats the incidents for this long, and looks for leaks in the agents. 0: one round. */
  readonly minutes: number;
  readonly folder: string;
  /** Coffer's runs the nodes too. */
  readonly programs: Readonly<Record<"coffer" | "vault", string>>;
  readonly say: (line: string) => void;
}

/** Longer than any credential's max TTL. */
const RUN_MS = (MAX_TTL_SECONDS + 10) * 1000;
/** Separates outages even if a busy host has delayed the schedule. */
const RECOVERY_MS = 5000;
const MAX_ACCOUNT_SECONDS = {
  job: 10 + MAX_DROP_DELAY_SECONDS,
  other: MAX_TTL_SECONDS + MAX_DROP_DELAY_SECONDS,
};
/** A trend needs three samples, and the first round has none. */
const MIN_ROUNDS = 4;

/** @returns whether it passed */
export async function runApplications({
  seed,
  minutes,
  folder,
  programs,
  say,
}: RunOptions): Promise<boolean> {
  const poolMode = seed % 2 === 0 ? "session" : "transaction";
  say(`seed ${seed}, ${poolMode} pooling`);
  await using resources = new AsyncDisposableStack();
  const leaks = minutes > 0 ? new LeakWatch(folder) : undefined;
  const environment = await startEnvironment(
    { folder, program: programs.coffer, poolMode, env: leaks?.env ?? {} },
    resources,
  );
  resources.defer(() => writeFileSync(join(folder, "nodes.log"), environment.cluster.output));
  const agents = resources.use(new AsyncDisposableStack());
  const applications = (["coffer", "vault"] as const).flatMap((agent) =>
    (["periodic", "expiring"] as const).map((login) =>
      agents.use(new Application(environment, { agent, login, program: programs[agent] })),
    ),
  );
  await Promise.all(applications.map((application) => application.start()));
  say("the applications are running");

  const [judge, kv, done] = [new Judge(say), new KvWriter(), new AbortController()];
  const checks = [
    ...applications.flatMap((application) => application.checks(kv)),
    kv.check(environment),
    ...["job", "shop-job"].map((role) => jobAccounts(environment, role)),
    ...[rootPasswords, accountExpiry].map((checkOf) => checkOf(environment)),
    mysqlRootPasswords(environment.mysql),
    mysqlAccountExpiry(environment.mysql, MAX_ACCOUNT_SECONDS),
  ];
  const summaries = Promise.all(checks.map((check) => judge.watch(check, done.signal)));
  const attempt = (name: string, run: () => Promise<void>): Promise<void> => {
    say(name);
    return run().catch((error: Error) => judge.report(name, reasonInOneLine(error.cause ?? error)));
  };
  const random = new SeededRandom(seed);
  const { rootToken } = environment.cluster;
  const watched = (): Watched[] => applications.flatMap((application) => application.watched);
  const rounds = leaks ? Math.max(MIN_ROUNDS, (minutes * 60_000) / RUN_MS) : 1;
  for (let round = 0; round < rounds; round++) {
    const incidents = incidentsOf(environment, random.fork(), round);
    const [startMs, slotMs] = [performance.now(), RUN_MS / (incidents.length + 1)];
    const awaitSlot = (slot: number) =>
      delay(Math.max(startMs + slot * slotMs - performance.now(), RECOVERY_MS));
    for (const [index, [name, run]] of incidents.entries()) {
      await awaitSlot(index + random.below(100) / 100);
      await attempt(name, run);
    }
    await awaitSlot(incidents.length + 1);
    if (leaks && round > 0) await attempt("sample the resources", () => leaks.sample(watched(), rootToken));
  }
  done.abort();
  for (const summary of [...(await summaries), ...(leaks?.conclude(judge) ?? [])]) say(summary);

  await agents.disposeAsync();
  await attempt("revoke all leases", () => revokeAll(environment));
  return judge.problems.size === 0;
}

/** Finds accounts that have no lease, and proves that Coffer still knows the root password. */
async function revokeAll({ root, database, mysql }: Environment): Promise<void> {
  const isClean = async (): Promise<true> => {
    // It fails for a while if a former leader has dropped a new account without recording that.
    await root.post("sys/leases/revoke-prefix/database/creds").catch(() => undefined);
    const left = [...(await database.users()), ...(await mysql.users())].filter((name) =>
      name.startsWith("v-"),
    );
    if (left.length > 0) throw new Error(`accounts remain: ${left.join(", ")}`);
    return true;
  };
  await until("the revocations", isClean, MAX_DROP_DELAY_SECONDS * 1000, 1000);
}
