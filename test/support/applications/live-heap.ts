// Preloaded into an agent: regularly collects garbage, and records the size of its data.
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getHeapSpaceStatistics } from "node:v8";
import { threadId } from "node:worker_threads";

const file = join(process.env.COFFER_TEST_HEAPS ?? "", `${process.pid}-${threadId}`);

/** V8 keeps compiling functions long after the start, which adds several MiB to these spaces. */
const COMPILED_CODE = /code|trusted/;

function measure(): void {
  globalThis.gc?.();
  const data = getHeapSpaceStatistics()
    .filter((space) => !COMPILED_CODE.test(space.space_name))
    .reduce((sum, space) => sum + space.space_used_size, 0);
  writeFileSync(`${file}.new`, String(data + process.memoryUsage().external));
  renameSync(`${file}.new`, `${file}.heap`);
}

setInterval(measure, 60_000).unref();
