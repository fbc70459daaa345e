// The stages of `npm run nightly`. The release profile has every kind, with fewer seeds, rounds or minutes.
import { spawnSync } from "node:child_process";
import { TERRAFORM } from "#test/article/eks-guide.ts";
import { MYSQLD } from "#test/databases/mysql.ts";
import { missingExternalData } from "#test/external-data.ts";
import { missingForCluster } from "#test/kubernetes/node/whole-cluster.ts";
import { MINIO } from "#test/object-stores/minio.ts";
import type { Stage } from "./stages.ts";

export type Profile = "long" | "release";

/** The other stages of the chart repeat rollouts and restores, for twelve more minutes. */
const CHART_STAGES = "tutorial,alerts,policy,outage,zones,upgrade";
/** Linux may schedule each session as a group, which ignores the priority of its processes. */
const LOWEST_PRIORITY = "{ renice -n 19 -p $$; echo 19 >/proc/self/autogroup; } >/dev/null 2>&1";

export function stagesOf(profile: Profile): Stage[] {
  const size = (long: number, release: number): number => (profile === "long" ? long : release);
  const forRelease = (words: string): string => (profile === "long" ? "" : ` ${words}`);
  const [noData, noCluster] = [missingExternalData(), missingForCluster()];
  const stage = (name: string, command: string, missing?: string): Stage => ({ name, command, missing });
  // Simulations use no real time, so other stages cannot change their results.
  const simulation = (name: string, command: string): Stage =>
    profile === "long"
      ? { name, command }
      : { name, command: `${LOWEST_PRIORITY}; ${command}`, beside: "files" };
  const beside = (name: string, stages: Stage[]): Stage[] =>
    profile === "long" ? stages : stages.map((other) => ({ ...other, beside: name }));
  return [
    stage("files", "npm test -- --nightly"),
    stage("external-data", "npm test -- core/traces core/purity injector/charts recorded-reviews", noData),
    stage("released-tests", "npm test -- --released"),
    stage("kubernetes", `npm test -- --kubernetes${forRelease(`--stages=${CHART_STAGES}`)}`, noCluster),
    stage("kubernetes-overview", "npm test -- --kubernetes --overview", noCluster),
    stage(
      "kubernetes-article",
      "npm test -- --kubernetes --article",
      noCluster ?? missing(MYSQLD, TERRAFORM, MINIO),
    ),
    stage("kubernetes-starts", `npm test -- --kubernetes --starts=${size(10, 1)}`, noCluster),
    // Rollouts spend much of their time waiting.
    ...beside("kubernetes", [
      stage("chaos", `npm run chaos -- --minutes ${size(15, 1)}`),
      stage("chaos-released", `npm run chaos -- --minutes ${size(5, 1)} --released`),
      stage("chaos-peer", `npm run chaos -- --minutes ${size(10, 1)} --peer`),
      stage("chaos-postgresql", `npm run chaos -- --minutes ${size(10, 1)} --storage postgresql`),
      stage("chaos-mysql", `npm run chaos -- --minutes ${size(10, 1)} --storage mysql`),
      stage("chaos-sites", `npm run chaos -- sites --seconds ${size(30, 10)}`),
      stage("kill-loop", `npm run chaos -- kill-loop --rounds ${size(200, 10)}`),
      stage("seal-storm", `npm run chaos -- seal-storm --seals ${size(10_000, 300)}`),
      stage("catch-up", `npm run chaos -- catch-up --mib ${size(1024, 256)}`),
      stage("soak", `npm run chaos -- soak --requests ${size(3_000_000, 300_000)}`),
      stage(
        "self-init",
        `COFFER_SEEDS=${size(50, 5)} COFFER_TEST_FILE_SECONDS=3600 npm test -- self-init-kills`,
      ),
      stage("dead-members", "npm test -- --dead-members"),
      // `files` has the short form.
      ...(profile === "long"
        ? [stage("aws-crashes", "COFFER_ALL_CRASHES=1 npm test -- cluster/aws.test")]
        : []),
      stage(
        "mutants",
        `npm test -- --mutants ${profile === "long" ? "--minimum 50" : "--count 5 raft/core"}`,
      ),
      stage("guard", `npm run guard -- --minutes ${size(10, 1)}`),
      stage("openbao", "npm test -- --openbao", missing(process.env.COFFER_OPENBAO ?? "bao")),
    ]),
    stage("applications", `npm run chaos -- applications --seeds ${size(10, 3)}`, missing("pgbouncer")),
    stage("containers", "npm test -- --containers", missing("docker") ?? noData),
    stage("packages", "npm test -- --packages", missing("docker", "mmdebstrap", "rpm")),
    ...beside("packages", [stage("fresh-clone", "npm test -- --fresh-clone")]),
    simulation("sim", `npm run sim -- --seeds ${size(2000, 100)}`),
    simulation("sim-cluster", `npm run sim -- cluster --seeds ${size(1000, 40)}`),
    simulation(
      "sim-cluster-bugs",
      `npm run sim -- cluster --seeds 300 --bug ${profile === "long" ? "all" : "CSN"}`,
    ),
    simulation("sim-accounts", `npm run sim -- cluster --accounts --seeds ${size(200, 10)}`),
    simulation(
      "sim-accounts-bugs",
      `npm run sim -- cluster --accounts --seeds 300 --bug ${profile === "long" ? "all" : "restore"}`,
    ),
    simulation("sim-disks", `npm run sim -- disks --seeds ${size(100, 5)}`),
    simulation("sim-clocks", `npm run sim -- clocks --seeds ${size(300, 15)}`),
    simulation("sim-sites", `npm run sim -- sites --seeds ${size(300, 15)}`),
    simulation("sim-stores", `npm run sim -- stores --seeds ${size(300, 15)}`),
    simulation("crash-matrix", `npm run sim -- crash-matrix --workloads ${size(200, 10)}`),
    simulation("sim-mutants", `npm run sim -- mutants${forRelease("--name vote")}`),
    // Last, because they need an idle machine.
    stage("speed", "npm run bench -- beside --short"),
    stage("fleet", "npm run bench -- fleet --stdout --waves burst,step-down", missing("go")),
  ];
}

function missing(...programs: string[]): string | undefined {
  const absent = programs.filter((program) => spawnSync(program, ["--version"]).error);
  return absent.length > 0 ? `not installed: ${absent.join(", ")}` : undefined;
}
