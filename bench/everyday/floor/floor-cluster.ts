// The least that this design costs in Node.js: three bare processes that exchange a cluster's messages, syncs
// and thread hops, with TLS and audit lines, and do nothing else.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { freePort } from "#test/server/free-port.ts";
import { writeCertificate } from "../../process/vault-cluster.ts";
import type { Requests } from "../requests.ts";
import type { MeasuredCluster } from "../workloads.ts";
import type { FloorSettings } from "./links.ts";

const NODES = [0, 1, 2];
const READ = { path: "secret", token: "x".repeat(95) };
const WRITE = { ...READ, body: "x".repeat(512) };

/** The floor tells only reads from writes. */
export const FLOOR_REQUESTS: Requests = {
  read: () => READ,
  write: () => WRITE,
  login: () => WRITE,
  renewal: () => WRITE,
  certificate: () => WRITE,
  groups: () => WRITE,
};

/** @param cleanup ends the processes */
export async function startFloor(folder: string, cleanup: AsyncDisposableStack): Promise<MeasuredCluster> {
  const ca = await writeCertificate(folder);
  const ports: FloorSettings["ports"] = await Array.fromAsync(NODES, async () => ({
    api: await freePort(),
    raft: await freePort(),
    forwarding: await freePort(),
  }));
  const nodes = NODES.map((self) =>
    fork(join(import.meta.dirname, "floor-node.ts"), [JSON.stringify({ self, ports, folder })], {
      execArgv: ["--no-warnings"],
    }),
  );
  const exits = nodes.map((node) => once(node, "exit"));
  cleanup.defer(async () => {
    for (const node of nodes) node.kill("SIGKILL");
    await Promise.all(exits);
  });
  await allReport(nodes, exits);
  for (const node of nodes) node.send("dial");
  await allReport(nodes, exits);
  return {
    pids: nodes.map(({ pid = 0 }) => pid),
    addresses: ports.map(({ api }) => `https://127.0.0.1:${api}`),
    target: { ca },
    rootToken: READ.token,
  };
}

async function allReport(nodes: readonly ChildProcess[], exits: readonly Promise<unknown>[]): Promise<void> {
  const reports = Promise.all(nodes.map((node) => once(node, "message"))).then(() => true);
  if ((await Promise.race([reports, ...exits])) !== true) throw new Error("a process of the floor ended");
}
