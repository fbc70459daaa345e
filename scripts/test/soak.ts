// `npm run chaos -- soak [--requests 3000000] [--warm-up 500000] [--plant]`: sends mixed requests with new
// tokens and connections to three nodes with TLS, audit and transit unseal, through failovers. Fails if a
// request fails, or if a node's heap, compiled code or native memory grows by over 10 bytes per request after
// the warm-up, or its descriptors, metric series or disk use grow.
//
// The warm-up must fill every bounded table, such as the 65,536 recent proposal IDs and the retained log.
// `--plant` makes the first node leak 20 bytes per request, and requires that the test finds exactly that leak.
// It needs at least 2,000,000 requests to exceed the noise. A run of 300,000 finds only leaks of over 120
// bytes per request in a heap, or 480 in native memory.
import { readOptions } from "#test/command/read-options.ts";
import { type Sample, trendsOf } from "#test/soak/resource-use.ts";
import { SoakCluster } from "#test/soak/soak-cluster.ts";

const REQUESTS_PER_SAMPLE = 50_000;
const MIN_SAMPLES = 6;

const {
  requests,
  "warm-up": warmUp,
  plant,
} = readOptions({ requests: 3_000_000, "warm-up": 500_000, plant: false });
const count = Math.max(MIN_SAMPLES, Math.ceil(requests / REQUESTS_PER_SAMPLE));
await using cleanup = new AsyncDisposableStack();
const cluster = new SoakCluster();
await cluster.start(cleanup, plant);
const rounds: Sample[][] = [];

async function runRound(): Promise<Sample[]> {
  await cluster.load(requests / count);
  await cluster.maintain();
  const samples = await cluster.sample();
  const memory = samples.map(({ heapMiB, codeMiB, nativeMiB }) =>
    [heapMiB, codeMiB, nativeMiB].map((mib) => mib.toFixed(1)).join("/"),
  );
  console.log(`${cluster.requests} requests: heap/code/native MiB ${memory.join(" ")}`);
  return samples;
}

try {
  await cluster.fillCaches();
  while (cluster.requests < warmUp) await runRound();
  while (rounds.length < count) rounds.push(await runRound());
} catch (error) {
  for (const { output } of cluster.nodes) console.error(output.slice(-3000));
  throw error;
}

const trends = cluster.nodes.flatMap((_, at) =>
  trendsOf(rounds.map((samples) => samples[at] as Sample)).map((trend) => ({ node: at + 1, ...trend })),
);
console.table(
  JSON.parse(JSON.stringify(trends, (_, value) => (typeof value === "number" ? +value.toFixed(1) : value))),
);
const found = trends.filter(({ leaks }) => leaks).map(({ node, resource }) => `${resource} of node ${node}`);
console.log(found.length > 0 ? `growing: ${found.join(", ")}` : "nothing grows");
if (found.join() !== (plant ? "heapMiB of node 1" : "")) process.exitCode = 1;
