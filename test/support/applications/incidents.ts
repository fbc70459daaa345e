// What happens while the applications run. Each incident returns once the affected process is back.
import { setTimeout as delay } from "node:timers/promises";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { until } from "#test/until.ts";
import type { Environment } from "./environment.ts";

type Incident = readonly [name: string, run: () => Promise<void>];

/** After an interrupted rotation, Coffer rejects the next one for a minute. */
const REQUEST_MS = 90_000;
/** A process takes a moment to notice its corrected clock. */
const CORRECTION_MS = 5000;

/** Every seed has all incidents, in its own order. Later rounds restart no node, which would hide a leak. */
export function incidentsOf(environment: Environment, random: SeededRandom, round: number): Incident[] {
  const { cluster, peer, pooler, database, mysql, clocks, root } = environment;
  const stepSeconds = random.pick([3600, -3600]);
  const post = async (path: string): Promise<void> => {
    await until(path, () => root.post(path).then(() => true), REQUEST_MS, 1000);
  };
  const restartLeader = async (signal: "SIGKILL" | "SIGTERM"): Promise<void> => {
    const leader = await cluster.leader();
    await leader.end(signal);
    await cluster.leader();
    await leader.start();
    await cluster.whole();
  };
  const restart = async (server: typeof pooler | typeof database | typeof mysql): Promise<void> => {
    await server.kill();
    await delay(random.between(200, 1500));
    await server.startAgain();
  };
  const rotateKeys = async (): Promise<void> => {
    await peer.rotateKey();
    await post("sys/rotate");
    await post("sys/rotate/root");
  };
  const rotateRoots = async (): Promise<void> => {
    await Promise.all(["app", "shop"].map((name) => post(`database/rotate-root/${name}`)));
  };
  const ofLeader: Incident[] =
    round > 0
      ? [["move the leader", () => post("sys/step-down")]]
      : [
          ["kill the leader", () => restartLeader("SIGKILL")],
          ["kill the leader", () => restartLeader("SIGKILL")],
          ["restart the leader", () => restartLeader("SIGTERM")],
        ];
  const incidents: Incident[] = [
    ...ofLeader,
    ["restart PgBouncer", () => restart(pooler)],
    ["restart PostgreSQL", () => restart(database)],
    ["restart MySQL", () => restart(mysql)],
    ["rotate the seal, barrier and root keys", rotateKeys],
    ["rotate the root passwords", rotateRoots],
    [
      `step the leader's clock by ${stepSeconds} s`,
      async () => {
        const leader = await cluster.leader();
        // The majority's clocks must stay right.
        for (const { name } of cluster.nodes) if (name !== leader.name) clocks.set(name, 0);
        if (round > 0) await delay(CORRECTION_MS);
        clocks.set(leader.name, stepSeconds);
      },
    ],
  ];
  return incidents
    .map((incident) => ({ incident, rank: random.next() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ incident }) => incident);
}
