// One process of the floor. Like a node, it has a request, a consensus and a log thread.
import { once } from "node:events";
import { MessageChannel, type MessagePort, Worker } from "node:worker_threads";
import type { FloorSettings } from "./links.ts";

export interface FloorThreadData {
  readonly settings: FloorSettings;
  readonly channels: readonly [MessagePort, MessagePort?];
}

const settings: FloorSettings = JSON.parse(process.argv[2] ?? "");
const proposals = new MessageChannel();
const entries = new MessageChannel();

function start(thread: string, channels: FloorThreadData["channels"]): Worker {
  return new Worker(new URL(`./${thread}-thread.ts`, import.meta.url), {
    name: `floor-${thread}`,
    workerData: { settings, channels } satisfies FloorThreadData,
    transferList: channels.filter((port) => port !== undefined),
  });
}

start("log", [entries.port2]);
const dialing = [start("request", [proposals.port1]), start("consensus", [proposals.port2, entries.port1])];
await Promise.all(dialing.map((thread) => once(thread, "message")));
process.on("disconnect", () => process.exit());
process.send?.("listening");
// The threads dial only once every node listens.
await once(process, "message");
for (const thread of dialing) thread.postMessage("dial");
await Promise.all(dialing.map((thread) => once(thread, "message")));
process.send?.("dialed");
