import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { createServer } from "node:net";

/** Below the kernel's ephemeral ports, and above 10080, the highest port that browsers and `fetch` block. */
const FIRST_PORT = 10_100;
const LAST_PORT = 31_000;
/** The cluster's, that for forwarded requests, and two for a proxy in front of them. */
const NEIGHBOURS = 4;
const BLOCK = 1 + NEIGHBOURS;

/** `coffer local` has its nodes at this port + 10 and + 20, each with two ports above. */
export const NEIGHBOURS_OF_LOCAL_CLUSTER = 22;

/**
 * A port of loopback that nobody uses now, with its neighbors above free as well. It is this process's until that ends:
 * other tests run beside it, and a server takes a while to listen.
 */
export async function freePort(neighbours = NEIGHBOURS): Promise<number> {
  const blocks = Math.ceil((1 + neighbours) / BLOCK);
  for (;;) {
    const port = FIRST_PORT + BLOCK * randomInt((LAST_PORT - FIRST_PORT) / BLOCK);
    const claims = Array.from({ length: blocks }, (_, at) => claim(port + BLOCK * at));
    // Others' ports are not tried: a server that is about to listen there would fail.
    if (!(await Promise.all(claims)).every(Boolean)) continue;
    const wanted = Array.from({ length: BLOCK * blocks }, (_, at) => isFree(port + at));
    if ((await Promise.all(wanted)).every(Boolean)) return port;
  }
}

/** Each block by the UDP port of its first number, which no server here uses and no ended process keeps. */
function claim(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4").unref();
    socket.once("error", () => resolve(false));
    socket.bind({ address: "127.0.0.1", port, exclusive: true }, () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ host: "127.0.0.1", port }, () => server.close(() => resolve(true)));
  });
}
