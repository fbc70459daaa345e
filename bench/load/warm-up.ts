// Has a server answer until its code is compiled: otherwise the compiler is measured.
import { Load } from "./load.ts";
import type { LoadOrder } from "./load-process.ts";

/** However few are to be measured: one alone would take minutes. */
const CONNECTIONS = 32;
const SLICE_MS = 500;
/** However slow the server is. */
const MAX_SLICES = 80;

/** @param answers by them and not by time, since machines differ; 0: none */
export async function warmUp(
  { target, request, keys }: Pick<LoadOrder, "target" | "request" | "keys">,
  responses: number,
): Promise<void> {
  if (responses === 0) return;
  using load = await Load.open({ target, request, keys, connections: CONNECTIONS });
  let given = 0;
  for (let slice = 0; slice < MAX_SLICES && given < responses; slice++) {
    // A 503 is safe to retry, so it is reported but does not stop the benchmark.
    const { statuses, responses: count } = await load.tried(SLICE_MS);
    const failed = Object.keys(statuses).filter((status) => !status.startsWith("2"));
    if (failed.length > 0) console.error(`responses during the warm-up: ${JSON.stringify(statuses)}`);
    if (failed.some((status) => status !== "503")) throw new Error("the warm-up failed");
    given += count;
  }
}
