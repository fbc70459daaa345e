// `npm test -- --kubernetes`: runs docs/kubernetes/tutorial.md on a single-node Kubernetes cluster. Then it
// operates the release and upgrades one of the previous version, while clients write. Requires root.
//
//   --stages=a,b    runs only these stages of test/support/kubernetes/node/chart-operations.ts
//   --released=REV  the commit of the previous version, for the stages upgrade and earlier-rollback
//   --overview      runs docs/kubernetes/overview.md instead: a secret changes, and logins break
//   --article       runs docs/kubernetes/eks.md instead, with MySQL and mocks of the clouds, and injects faults
//   --checkout=DIR  with --article, tests the image, chart and programs of another checkout
//   --pods=200      like --overview, and then starts so many pods concurrently
//   --starts=50     instead self-initializes a cluster so many times, with random kills
//   --stay          only starts the cluster with Coffer's images, until it is interrupted
//   CLUSTER         directory of such a cluster, in place of a new one
//   IMAGE           archive as `docker save` writes it; without it the image is built
//   RELEASED_IMAGE  the same for the previous version
//   COFFER_SEED     selects the kills of --starts; SEED also works
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve as resolvePath } from "node:path";
import { parseArgs } from "node:util";
import { COFFER_VERSION } from "#lib/base/version.ts";
import { ContainerEngine } from "#test/containers/container-engine.ts";
import { buildImage } from "#test/containers/test-image.ts";
import { ClusterShell } from "#test/kubernetes/node/cluster-shell.ts";
import { startManyPods } from "#test/kubernetes/node/many-pods.ts";
import { PageInCluster } from "#test/kubernetes/node/page-in-cluster.ts";
import { RepeatedStarts } from "#test/kubernetes/node/repeated-starts.ts";
import { missingForCluster, WholeCluster } from "#test/kubernetes/node/whole-cluster.ts";
import { firstSeed } from "#test/seeds.ts";
import { RELEASED } from "../release/previous-release.ts";

const IMAGE = `coffer:${COFFER_VERSION}`;
const LIBRARY = "docker.io/library";
const startedMs = performance.now();

function say(line: string): void {
  process.stdout.write(`${Math.round((performance.now() - startedMs) / 1000)} s: ${line}\n`);
}

function extractReleased(folder: string): void {
  mkdirSync(join(folder, "released"));
  const archive = join(folder, "released.tar");
  execFileSync("git", ["archive", "--output", archive, values.released]);
  execFileSync("tar", ["-xf", archive, "-C", join(folder, "released")]);
}

async function importImages(shell: ClusterShell, folder: string): Promise<void> {
  const { IMAGE: current, RELEASED_IMAGE: released } = process.env;
  const sources = new Map<string, string>(current === undefined ? [[IMAGE, values.checkout]] : []);
  if (needsReleased && released === undefined) {
    execFileSync("npm", ["ci"], { cwd: join(folder, "released") });
    sources.set("coffer:released", join(folder, "released"));
  } else if (needsReleased && released !== undefined) {
    // Until the version is raised, both archives have the same tag.
    const { version } = JSON.parse(readFileSync(join(folder, "released/package.json"), "utf8"));
    await shell.importImage(released);
    await shell.run(`ctr images tag --force ${LIBRARY}/coffer:${version} ${LIBRARY}/coffer:released`);
  }
  if (current !== undefined) await shell.importImage(current);
  if (sources.size === 0) return;
  await using engine = await ContainerEngine.find();
  if (!engine) throw new Error("there is no container engine to build the image: apt-get install docker.io");
  for (const [image, source] of sources) buildImage(image, engine.environment, source);
  const archive = join(folder, "images.tar");
  execFileSync("docker", ["save", "--output", archive, ...sources.keys()], { env: engine.environment });
  await shell.importImage(archive);
}

async function tryAll(shell: ClusterShell, folder: string, pods: number): Promise<void> {
  const page = new PageInCluster(shell, folder);
  await page.paste();
  say("the page's commands work as they are pasted, in a restricted namespace");
  say(`a change was in the pod's file after ${await page.changeSecret()} ms at most`);
  await page.breakLogins();
  say("each broken login has its reason in `kubernetes status`, and ends when it is mended");
  await page.writeWhileTheLeaderDies();
  say("no acknowledged write was lost when the leader's pod was deleted");
  await page.writeWhileUpgraded();
  say("none was lost while the chart was upgraded and rolled back");
  if (pods > 0) say(`${pods} pods had their secret after ${await startManyPods(shell, pods)} s`);
}

/** In a separate process, because its clients need the cluster's network. */
async function runInside(shell: ClusterShell, file: string, ...words: readonly string[]): Promise<void> {
  const program = join(import.meta.dirname, "../../test/support", file);
  const child = spawn(shell.entrance, [process.execPath, "--no-warnings", program, ...words], {
    stdio: "inherit",
  });
  const [code] = await once(child, "exit");
  if (code !== 0) throw new Error(`${file} exited with ${code}`);
}

async function repeatStarts(shell: ClusterShell, rounds: number): Promise<void> {
  const starts = new RepeatedStarts(shell, firstSeed("SEED"));
  await starts.install();
  for (let round = 1; round <= rounds; round++) say(`one cluster in round ${round}: ${await starts.round()}`);
}

async function inNewCluster(folder: string, work: (shell: ClusterShell) => Promise<void>): Promise<void> {
  const missing = missingForCluster();
  if (missing !== undefined) throw new Error(missing);
  await using cluster = await WholeCluster.start();
  say("the cluster is ready");
  await importImages(cluster.shell, folder);
  await work(cluster.shell);
}

const { values } = parseArgs({
  options: {
    stages: { type: "string" },
    overview: { type: "boolean" },
    article: { type: "boolean" },
    checkout: { type: "string", default: "." },
    starts: { type: "string" },
    released: { type: "string", default: RELEASED },
    stay: { type: "boolean" },
    pods: { type: "string" },
  },
});
const stages = values.stages?.split(",") ?? [];
const isChart =
  !values.overview && !values.article && values.pods === undefined && values.starts === undefined;
const needsReleased =
  isChart &&
  !values.stay &&
  (stages.length === 0 || stages.some((stage) => ["upgrade", "earlier-rollback"].includes(stage)));
const folder = mkdtempSync(join(tmpdir(), "coffer-pasted-"));
let isInterrupted = false;
const interrupted = new Promise<void>((resolve) => {
  for (const signal of ["SIGINT", "SIGTERM"])
    process.once(signal, () => {
      isInterrupted = true;
      resolve();
    });
});
const work = async (shell: ClusterShell): Promise<void> => {
  if (values.stay) say(`kubectl, helm and ctr work behind ${shell.entrance}, until you press Ctrl+C`);
  const run = (): Promise<void> => {
    if (values.starts !== undefined) return repeatStarts(shell, Number(values.starts));
    if (values.article)
      return runInside(shell, "article/run-article.ts", folder, resolvePath(values.checkout));
    if (isChart) return runInside(shell, "kubernetes/node/chart-operations.ts", folder, ...stages);
    return tryAll(shell, folder, Number(values.pods ?? 0));
  };
  await Promise.race([interrupted, ...(values.stay ? [] : [run()])]);
};
try {
  if (needsReleased) extractReleased(folder);
  if (process.env.CLUSTER === undefined) await inNewCluster(folder, work);
  else await work(new ClusterShell(process.env.CLUSTER));
} finally {
  rmSync(folder, { recursive: true });
}
// What still waits for pods would wait in vain.
if (isInterrupted) process.exit(130);
