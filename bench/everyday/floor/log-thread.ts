// The floor's log: one sync for each entry, and a second one for the acknowledgment of a lone entry.
import { fdatasyncSync, openSync, writeSync } from "node:fs";
import { workerData } from "node:worker_threads";
import type { FloorThreadData } from "./floor-node.ts";

const PAGE = Buffer.alloc(4096, 1);
const PAGES = 4096;
const ACKNOWLEDGE_MS = 10;

const { settings, channels }: FloorThreadData = workerData;
const [consensus] = channels;
const file = openSync(`${settings.folder}/log-${settings.self}`, "w");
for (let page = 0; page < PAGES; page++) writeSync(file, PAGE);

function syncPage(page: number): void {
  writeSync(file, PAGE, 0, PAGE.length, page * PAGE.length);
  fdatasyncSync(file);
}

const acknowledge = setTimeout(() => syncPage(0), ACKNOWLEDGE_MS);
consensus.on("message", (index: number) => {
  syncPage(1 + (index % (PAGES - 1)));
  consensus.postMessage(index);
  acknowledge.refresh();
});
