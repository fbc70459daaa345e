// The stages of `npm run nightly`.
import { spawnSync } from "node:child_process";
import { TERRAFORM } from "#test/article/eks-guide.ts";
import { MYSQLD } from "#test/databases/mysql.ts";
import { missingExternalData } from "#test/external-data.ts";
import { missingForCluster } from "#test/kubernetes/node/whole-cluster.ts";
import { MINIO } from "#test/object-stores/minio.ts";
import type { Stage } from "./stages.ts";

export function nightlyStages(): Stage[] {
  const [noData, noCluster] = [missingExternalData(), missingForCluster()];
  const stage = (name: string, command: string, missing?: string): Stage => ({ name, command, missing });
  return [
    stage("files", "npm test -- --nightly"),
    stage("external-data", "npm test -- core/traces injector/charts recorded-reviews", noData),
    stage("upgrade", ".ci/run upgrade"),
    stage("kubernetes", "npm test -- --kubernetes", noCluster),
    stage("kubernetes-overview", "npm test -- --kubernetes --overview", noCluster),
    stage(
      "kubernetes-article",
      "npm test -- --kubernetes --article",
      noCluster ?? missing(MYSQLD, TERRAFORM, MINIO),
    ),
    stage("kubernetes-starts", "npm test -- --kubernetes --starts=10", noCluster),
    stage("chaos", "npm run chaos -- --minutes 15"),
    stage("chaos-peer", "npm run chaos -- --minutes 10 --peer"),
    stage("chaos-postgresql", "npm run chaos -- --minutes 10 --storage postgresql"),
    stage("chaos-mysql", "npm run chaos -- --minutes 10 --storage mysql"),
    stage("chaos-sites", "npm run chaos -- sites --seconds 30"),
    stage(
      "kills-and-seals",
      "COFFER_SEEDS=50 COFFER_TEST_FILE_SECONDS=3600 npm test -- kill-loop seal-storm",
    ),
    stage("catch-up", "npm run chaos -- catch-up --mib 1024"),
    stage("soak", "npm run chaos -- soak --requests 3000000"),
    stage("self-init", "COFFER_SEEDS=50 COFFER_TEST_FILE_SECONDS=3600 npm test -- self-init-kills"),
    stage("mutants", "npm test -- --mutants --minimum 50"),
    stage("guard", "npm run guard -- --minutes 10"),
    stage("openbao", "npm test -- --openbao", missing(process.env.COFFER_OPENBAO ?? "bao")),
    stage("applications", "npm run chaos -- applications --seeds 10", missing("pgbouncer")),
    stage("containers", "npm test -- --containers", missing("docker") ?? noData),
    stage("packages", "npm test -- --packages", missing("docker", "mmdebstrap", "rpm")),
    stage("fresh-clone", "npm test -- --fresh-clone"),
    stage("sim", "npm run sim -- --seeds 2000"),
    // In parts, because Node's registry of weak listeners keeps some finished simulations in memory.
    stage("sim-cluster", "seq 1 100 1200 | xargs -n 1 -P 2 npm run sim -- cluster --seeds 100 --from"),
    stage("sim-cluster-bugs", "npm run sim -- cluster --seeds 300 --bug all"),
    stage("sim-clocks", "npm run sim -- clocks --seeds 300"),
    stage("sim-sites", "npm run sim -- sites --seeds 300"),
    stage("crash-matrix", "npm run sim -- crash-matrix --workloads 200"),
    stage("sim-mutants", "npm run sim -- mutants"),
    // Last, because they need an idle machine.
    stage("speed", "npm run bench -- beside --short"),
    stage("fleet", "npm run bench -- fleet --stdout --waves burst,step-down", missing("go")),
  ];
}

function missing(...programs: string[]): string | undefined {
  const absent = programs.filter((program) => spawnSync(program, ["--version"]).error);
  return absent.length > 0 ? `not installed: ${absent.join(", ")}` : undefined;
}
