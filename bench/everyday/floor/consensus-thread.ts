// The floor's consensus: the messages and hops of a healthy cluster (docs/decisions/own-raft.md), without
// Raft's state, checks or elections.
import { once } from "node:events";
import { openSync, write } from "node:fs";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { FloorThreadData } from "./floor-node.ts";
import { acceptLinks, dialLink, type LinkMessage, type Send } from "./links.ts";

/** From the request thread, which gets `id` back. */
export interface FloorCall {
  readonly id: number;
  readonly isWrite: boolean;
}

const KIND = { heartbeat: 0, heartbeatResponse: 1, read: 2, readResponse: 3, append: 4, appendResponse: 5 };
const HEARTBEAT_MS = 150;
const PING_MS = 1000;
const ENTRY = Buffer.alloc(1024);
const FOLLOWERS = [1, 2];

const { settings, channels }: FloorThreadData = workerData;
const { self, ports, folder } = settings;
const [requests, log] = channels as [MessagePort, MessagePort];
const main = parentPort as MessagePort;
const state = openSync(`${folder}/state-${self}`, "a");
/** The nodes that have synced each of the leader's uncommitted entries. */
const synced = new Map<number, number[]>();
let hasUnapplied = false;
let lanes: (Readonly<Record<"entries" | "heartbeats", Send>> | undefined)[] = [];

function send(to: number, kind: number, id: number): void {
  const lane = lanes[to]?.[kind >= KIND.append ? "entries" : "heartbeats"];
  lane?.({ kind, from: self, id }, kind === KIND.append ? ENTRY.length : undefined);
}

/** Like a write to LevelDB, this runs in libuv's pool and does not sync. */
function apply(done: () => void): void {
  write(state, ENTRY, done);
}

function afterApplying(done: () => void): void {
  if (hasUnapplied) apply(done);
  else done();
  hasUnapplied = false;
}

function noteSynced(node: number, id: number): void {
  const nodes = synced.get(id);
  if (nodes === undefined || nodes.push(node) < 2 || !nodes.includes(self)) return;
  synced.delete(id);
  apply(() => requests.postMessage(id));
}

function receive({ kind, from, id }: LinkMessage): void {
  if (kind === KIND.heartbeat) {
    send(from, KIND.heartbeatResponse, id);
    afterApplying(() => {});
  } else if (kind === KIND.read) send(from, KIND.readResponse, id);
  else if (kind === KIND.readResponse) afterApplying(() => requests.postMessage(id));
  else if (kind === KIND.append) log.postMessage(id);
  else if (kind === KIND.appendResponse) noteSynced(from, id);
  else if (id !== 0) requests.postMessage(id);
}

await acceptLinks(settings, ports[self]?.raft ?? 0, receive);
main.postMessage("listening");
await once(main, "message");
lanes = ports.map(({ raft }, node) => {
  const dial = (): Send => dialLink(settings, raft, PING_MS, receive);
  return node === self ? undefined : { entries: dial(), heartbeats: dial() };
});
if (self === 0) {
  setInterval(() => {
    for (const follower of FOLLOWERS) send(follower, KIND.heartbeat, 0);
  }, HEARTBEAT_MS);
}

log.on("message", (id: number) => {
  if (self === 0) noteSynced(self, id);
  else {
    hasUnapplied = true;
    send(0, KIND.appendResponse, id);
  }
});
requests.on("message", ({ id, isWrite }: FloorCall) => {
  if (self !== 0) send(0, KIND.read, id);
  else if (!isWrite) send(1, KIND.heartbeat, id);
  else {
    synced.set(id, []);
    for (const follower of FOLLOWERS) send(follower, KIND.append, id);
    log.postMessage(id);
  }
});
main.postMessage("dialed");
