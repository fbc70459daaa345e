// Identifies the peer of a loopback connection. A relay has no password, so it serves only its own user.
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";

const ROOT = 0;
/** The prefix of an IPv4 address in the IPv6 table, where Java's connections appear. */
const MAPPED = "0000000000000000FFFF0000";

/** The server's side of an IPv4 connection. */
type Endpoints = Pick<Socket, "remoteAddress" | "remotePort" | "localAddress" | "localPort">;

/** Without /proc, all local users are accepted, as the manual states. */
export async function isOfSameUser(socket: Endpoints): Promise<boolean> {
  const own = process.getuid?.();
  const tables = await readTables();
  if (own === undefined || tables.every((table) => table === "")) return true;
  const user = userOf(tables.join("\n"), socket);
  return user === own || user === ROOT;
}

type Tables = readonly (string | undefined)[];
let lastRead: Promise<unknown> = Promise.resolve();
let nextRead: Promise<Tables> | undefined;

/**
 * A read makes the kernel scan all sockets, so concurrent callers share one. It starts after their calls,
 * because an earlier table could show a previous connection with the same ports.
 */
function readTables(): Promise<Tables> {
  nextRead ??= lastRead.then(() => {
    nextRead = undefined;
    return Promise.all(["tcp", "tcp6"].map(readTable));
  });
  lastRead = nextRead;
  return nextRead;
}

/** @returns "" only if there is no such table: another user can cause other errors, such as EMFILE */
function readTable(name: string): Promise<string | undefined> {
  return readFile(`/proc/net/${name}`, "utf8").catch((error: NodeJS.ErrnoException) =>
    error.code === "ENOENT" ? "" : undefined,
  );
}

/** Parses the table of proc_net_tcp(5): `0: 0100007F:1F90 0100007F:D2A4 01 … uid timeout inode`. */
export function userOf(table: string, socket: Endpoints): number | undefined {
  const peer = endpoint(socket.remoteAddress, socket.remotePort);
  const own = endpoint(socket.localAddress, socket.localPort);
  for (const line of table.split("\n")) {
    if (!line.includes(peer)) continue;
    const [, from, to, , , , , user, , inode] = line.trim().split(/\s+/);
    const isPeer = ["", MAPPED].some((prefix) => from === prefix + peer && to === prefix + own);
    // A closed socket has no inode, and is listed as root's whoever opened it.
    if (isPeer && inode !== "0") return Number(user);
  }
  return undefined;
}

/** The kernel prints an address in the host's byte order, which is little-endian on x64 and arm64. */
function endpoint(address = "", port = 0): string {
  const bytes = Uint8Array.from(address.split("."), Number).reverse();
  return `${bytes.toHex()}:${port.toString(16).padStart(4, "0")}`.toUpperCase();
}
