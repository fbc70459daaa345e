// Identifies the peer of a loopback connection. A relay has no password, so it serves only its own user.
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";

const ROOT = 0;

/** Without /proc, all local users are accepted, as the manual states. */
export async function isOfSameUser({
  remotePort = 0,
  localPort = 0,
}: Pick<Socket, "remotePort" | "localPort">): Promise<boolean> {
  const own = process.getuid?.();
  const tables = await Promise.all(
    ["tcp", "tcp6"].map((name) => readFile(`/proc/net/${name}`, "utf8").catch(() => "")),
  );
  if (own === undefined || tables.every((table) => table === "")) return true;
  const user = userOf(tables.join("\n"), { port: remotePort, peerPort: localPort });
  return user === own || user === ROOT;
}

/** Parses the connection table of proc_net_tcp(5): `0: 0100007F:1F90 0100007F:D2A4 01 … uid`. */
export function userOf(
  table: string,
  { port, peerPort }: { port: number; peerPort: number },
): number | undefined {
  const hex = (value: number) => value.toString(16).toUpperCase().padStart(4, "0");
  const [local, remote] = [`:${hex(port)}`, `:${hex(peerPort)}`];
  for (const line of table.split("\n")) {
    const [, from = "", to = "", , , , , user] = line.trim().split(/\s+/);
    if (from.endsWith(local) && to.endsWith(remote)) return Number(user);
  }
  return undefined;
}
