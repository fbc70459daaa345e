// Process-level duties: checks the ports, writes the PID file, and helps the process to stop.
import type * as Ffi from "node:ffi";
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { bindHost } from "#lib/address/host-port.ts";

interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Binds all ports without `reusePort`, with which a second server or listener would silently share one. They
 * are held together, since different hosts may name one address.
 * @throws Error that names the port
 */
export async function assertPortsFree(addresses: readonly Address[]): Promise<void> {
  const held: Server[] = [];
  try {
    for (const address of addresses) held.push(await bind(address, addresses.slice(0, held.length)));
  } finally {
    await Promise.all(held.map((server) => new Promise((resolve) => server.close(resolve))));
  }
}

function bind({ host, port }: Address, held: readonly Address[]): Promise<Server> {
  return new Promise((resolve, reject) => {
    // An open connection would delay `close`.
    const server = createServer((socket) => socket.destroy());
    server.once("error", (error: NodeJS.ErrnoException) => {
      const other = held.find((one) => one.port === port);
      const hint = other
        ? ` (this node also uses ${placeOf(other)}: listeners, cluster_address and forwarding_address must differ)`
        : "";
      const reason = error.code === "EADDRINUSE" ? `address already in use${hint}` : error.message;
      reject(new Error(`cannot listen on ${placeOf({ host, port })}: ${reason}`));
    });
    server.listen({ host: bindHost(host), port, exclusive: true }, () => resolve(server));
  });
}

function placeOf({ host, port }: Address): string {
  return `${host === "" ? "*" : host}:${port}`;
}

/** Writes the PID file. @returns a function that deletes it. @throws the system's error */
export function writePidFile(path: string | undefined): () => void {
  if (path === undefined) return () => {};
  writeFileSync(path, `${process.pid}\n`, { mode: 0o644 });
  return () => rmSync(path, { force: true });
}

/** `process.exit` waits for all threads, so a file operation that hangs would keep the process alive. */
export function exitNow(code: number): never {
  // Added last, so that the other listeners still run. Some builds of Node lack node:ffi.
  process.once("exit", () => {
    const ffi = process.getBuiltinModule("node:ffi") as typeof Ffi | undefined;
    ffi?.dlopen(null, { _exit: { arguments: ["i32"], return: "void" } }).functions._exit(code);
  });
  process.exit(code);
}
