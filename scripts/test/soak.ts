// `npm run chaos -- soak [--minutes 30] [--rate 15]`: runs three nodes with TLS, audit and transit unseal for
// --rate new clients per second. Fails if a request fails, or if memory, descriptors or disk use keep growing.
import { setTimeout as delay } from "node:timers/promises";
import { readOptions } from "#test/command/read-options.ts";
import { type Sample, sampleOf, trendsOf } from "#test/soak/resource-use.ts";
import { SoakCluster } from "#test/soak/soak-cluster.ts";

const SAMPLES = 90;
const SAMPLES_PER_MAINTENANCE = 10;

const { minutes, rate } = readOptions({ minutes: 30, rate: 15 });
await using cleanup = new AsyncDisposableStack();
const cluster = new SoakCluster();
await cluster.start(cleanup);
const series = cluster.nodes.map((node) => ({ node, samples: [] as Sample[] }));
const startedAt = performance.now();
let clients = 0;

try {
  for (let sample = 1; sample <= SAMPLES; sample++) {
    do await Promise.all([cluster.runClient(clients++), delay(1000 / rate)]);
    while (performance.now() < startedAt + (minutes * 60_000 * sample) / SAMPLES);
    for (const { node, samples } of series) samples.push(sampleOf(node));
    if (sample % SAMPLES_PER_MAINTENANCE !== 0) continue;
    await cluster.maintain();
    console.log(`${Math.round((performance.now() - startedAt) / 1000)} s: ${clients} clients`);
  }
} catch (error) {
  for (const { output } of cluster.nodes) console.error(output.slice(-3000));
  throw error;
}

const trends = series.flatMap(({ samples }, at) =>
  trendsOf(samples).map((trend) => ({ node: at + 1, ...trend })),
);
console.table(trends);
if (trends.some(({ leaks }) => leaks)) process.exitCode = 1;
