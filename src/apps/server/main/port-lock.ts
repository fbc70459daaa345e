// Request threads bind their ports with `reusePort`, so two servers that both found a port free would share
// it. A lock makes checking and binding one step. It is an abstract Unix socket, which has the scope of a
// port (the network namespace) and disappears with its process.
import { createServer, type Server } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { listen } from "#lib/http/listen.ts";
import { PLATFORM } from "#lib/process/platform.ts";

const POLL_MS = 20;
/** Any local process can take a lock, so one that stays taken must not prevent the start. */
const MAX_WAIT_MS = 10_000;

export async function withPortLocks<T>(ports: readonly number[], run: () => Promise<T>): Promise<T> {
  using locks = new DisposableStack();
  // The fixed order prevents deadlocks.
  for (const port of [...new Set(ports)].sort((a, b) => a - b))
    locks.adopt(await lock(port), (server) => server?.close());
  return await run();
}

async function lock(port: number): Promise<Server | undefined> {
  if (!PLATFORM.hasAbstractSockets) return undefined;
  for (let waitedMs = 0; waitedMs < MAX_WAIT_MS; waitedMs += POLL_MS) {
    const server = createServer((socket) => socket.destroy());
    try {
      await listen(server, { path: `\0coffer-port-${port}` });
      return server;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") return undefined;
    }
    await delay(POLL_MS);
  }
  return undefined;
}
