// Compares the metrics of two releases: all names and types in their catalogs, and the labels of those that a
// three-node cluster serves after the same requests. A new metric is no difference, but a new label is.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { DescribedMetric } from "#lib/metrics/catalogue.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { Exposition } from "#test/exposition.ts";
import type { Difference } from "./verdict.ts";

/** The type and label names of each metric. */
type Shapes = ReadonlyMap<string, string>;

/** Usage gauges appear only after a periodic count. */
const SCRAPES = { atLeast: 5, atMost: 60, intervalMs: 1000 };
const WRITES: readonly (readonly [path: string, body: object])[] = [
  ["sys/audit/file", { type: "file", options: { file_path: "discard" } }],
  ["sys/quotas/rate-limit/all", { rate: 1000 }],
  ["sys/mounts/secret", { type: "kv", options: { version: "2" } }],
  ["secret/data/a", { data: { b: "c" } }],
  ["secret/metadata/a", { custom_metadata: { expires_at: "2020-01-01" } }],
  ["sys/auth/userpass", { type: "userpass" }],
  ["auth/userpass/users/app", { password: "password" }],
  ["auth/userpass/login/app", { password: "password" }],
  ["auth/token/create", { ttl: "1s", policies: ["default"] }],
  // Keeps the gauge of upcoming expirations visible after the first token has expired.
  ["auth/token/create", { ttl: "2h", policies: ["default"] }],
  ["sys/mounts/ssh", { type: "ssh" }],
  ["ssh/roles/hosts", { key_type: "otp", default_user: "app", cidr_list: "10.0.0.0/8" }],
  ["ssh/creds/hosts", { ip: "10.1.1.1" }],
  ["sys/mounts/pki", { type: "pki" }],
  ["pki/root/generate/internal", { common_name: "Example", key_type: "ec" }],
  ["sys/verification", {}],
];

export async function metricDifferences(released: string, current: string): Promise<Difference[]> {
  const [listed, served] = [await catalogOf(released), await servedBy(released, [])];
  console.log(`metrics: ${listed.size} in the catalog, ${served.size} served`);
  return [
    ...changedShapes(listed, await catalogOf(current)),
    ...changedShapes(served, await servedBy(current, [...served.keys()])),
  ];
}

export function changedShapes(was: Shapes, now: Shapes): Difference[] {
  return [...was]
    .filter(([name, shape]) => now.get(name) !== shape)
    .map(([name, shape]) => ({
      source: "metrics",
      subject: name,
      error: `was ${shape}, is ${now.get(name) ?? "missing"}`,
    }));
}

/** Omits metrics without a sample, whose labels are unknown. */
export function shapesIn(scrapes: readonly Exposition[]): Shapes {
  const shapes = new Map<string, string>();
  for (const name of new Set(scrapes.flatMap(({ names }) => names))) {
    const families = scrapes.flatMap((scrape) => scrape.family(name) ?? []);
    const samples = families.flatMap((family) => family.samples);
    const labels = new Set(samples.flatMap((sample) => Object.keys(sample.labels)));
    if (samples.length > 0) shapes.set(name, `${families[0]?.type}{${[...labels].sort()}}`);
  }
  return shapes;
}

async function catalogOf(tree: string): Promise<Shapes> {
  const catalog = await import(join(tree, "src/lib/metrics/catalogue.ts"));
  return new Map(
    (catalog.METRICS as DescribedMetric[]).map(({ name, type }) => [
      name,
      catalog.hasClusterLabel(name) ? `${type} by cluster` : type,
    ]),
  );
}

async function servedBy(tree: string, awaited: readonly string[]): Promise<Shapes> {
  const launcher = join(tree, "bin/coffer");
  // The first start builds the bundle, which all three nodes would otherwise do at once.
  execFileSync(launcher, ["version"]);
  const config = 'telemetry { usage_gauge_period = "1s" }';
  await using cluster = await startCluster({ nodes: 3, config, launcher });
  const [standby = cluster.node(0)] = await cluster.followers();
  for (const [path, body] of WRITES) (await cluster.root(standby).put(`/v1/${path}`, body)).expect(200, 204);
  (await cluster.root(standby).get("/v1/secret/data/a")).expect(200);
  const scrapes: Exposition[] = [];
  for (let round = 1; ; round++) {
    for (const node of cluster.nodes)
      scrapes.push(
        new Exposition((await cluster.root(node).get("/v1/sys/metrics?format=prometheus")).expect(200).text),
      );
    const shapes = shapesIn(scrapes);
    if (round >= (awaited.every((name) => shapes.has(name)) ? SCRAPES.atLeast : SCRAPES.atMost))
      return shapes;
    await delay(SCRAPES.intervalMs);
  }
}
