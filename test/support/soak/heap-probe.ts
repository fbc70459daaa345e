// Preloaded into each thread of a node: collects garbage and reports its heap whenever the test asks.
import { subscribe } from "node:diagnostics_channel";
import { dlopen } from "node:ffi";
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getHeapSpaceStatistics } from "node:v8";
import { threadId } from "node:worker_threads";
import type { ThreadHeap } from "./resource-use.ts";

const POLL_MS = 200;
const ALL_ARENAS = 4096;
const COMPILED_CODE = /code|trusted/;
/** With its headers, an array of this length takes 1,000 bytes: 20 for each of 50 requests. */
const PLANTED = { length: 119, requests: 50 };

const folder = process.env.COFFER_TEST_HEAPS ?? "";
const file = join(folder, `${process.pid}-${threadId}`);
const planted: unknown[] = [];
let answered: string | undefined;
let requests = 0;

/** jemalloc keeps free pages for ten seconds. They vary by more than the growth that the test must find. */
function returnFreePages(): void {
  if (!process.env.LD_PRELOAD?.includes("jemalloc")) return;
  const { mallctl } = dlopen(null, {
    mallctl: { arguments: ["pointer", "pointer", "pointer", "pointer", "u64"], return: "i32" },
  }).functions;
  const code = mallctl(Buffer.from(`arena.${ALL_ARENAS}.purge\0`), null, null, null, 0n);
  if (code !== 0) throw new Error(`jemalloc did not return its free pages: error ${code}`);
}

function report(): void {
  const question = readFileSync(join(folder, "question"), "utf8");
  if (question === answered) return;
  answered = question;
  // The second collection frees what the finalizers of the first have released.
  globalThis.gc?.();
  globalThis.gc?.();
  returnFreePages();
  const { external } = process.memoryUsage();
  const heap: ThreadHeap = { question, requests, data: external, code: 0, resident: 0 };
  for (const { space_name, space_used_size, physical_space_size } of getHeapSpaceStatistics()) {
    heap[COMPILED_CODE.test(space_name) ? "code" : "data"] += space_used_size;
    heap.resident += physical_space_size;
  }
  writeFileSync(`${file}.new`, JSON.stringify(heap));
  renameSync(`${file}.new`, `${file}.json`);
}

const plantsLeak = process.env.COFFER_TEST_PLANTS_LEAK === "true";
subscribe("http.server.request.start", () => {
  if (++requests % PLANTED.requests === 0 && plantsLeak) planted.push(new Array(PLANTED.length).fill(0));
});
setInterval(report, POLL_MS).unref();
