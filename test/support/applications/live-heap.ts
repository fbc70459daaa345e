// Preloaded into each thread of a node or an agent: regularly collects garbage, and writes down what is left.
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";

const file = join(process.env.COFFER_TEST_HEAPS ?? "", `${process.pid}-${threadId}`);

function measure(): void {
  globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  writeFileSync(`${file}.new`, String(heapUsed + external));
  renameSync(`${file}.new`, `${file}.heap`);
}

setInterval(measure, 60_000).unref();
