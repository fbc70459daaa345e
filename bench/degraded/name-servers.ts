// Two name servers that resolve every name to 127.0.0.1, as the resolvers of this mount namespace.
import { execFileSync } from "node:child_process";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

const ADDRESSES = ["127.0.0.53", "127.0.0.54"];
const HEADER_BYTES = 12;
/** The question's name, type A, class IN, a TTL of 1 s, and the address (RFC 1035 §4.1.3). */
const RECORD = [0xc0, HEADER_BYTES, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, 127, 0, 0, 1];

export class NameServers implements Disposable {
  isFirstSilent = false;
  readonly #sockets: Socket[] = [];

  static async start(directory: string): Promise<NameServers> {
    const servers = new NameServers();
    for (const address of ADDRESSES) {
      const socket = createSocket("udp4", (query, client) => {
        if (servers.isFirstSilent && address === ADDRESSES[0]) return;
        socket.send(responseTo(query), client.port, client.address);
      });
      servers.#sockets.push(socket);
      await once(socket.bind(53, address), "listening");
    }
    const file = join(directory, "resolv.conf");
    writeFileSync(file, ADDRESSES.map((address) => `nameserver ${address}\n`).join(""));
    execFileSync("mount", ["--bind", file, "/etc/resolv.conf"]);
    return servers;
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.close();
  }
}

function responseTo(query: Buffer): Buffer {
  const typeAt = query.indexOf(0, HEADER_BYTES) + 1;
  const records = query.readUInt16BE(typeAt) === 1 ? [RECORD] : [];
  const header = [...query.subarray(0, 2), 0x85, 0x80, 0, 1, 0, records.length, 0, 0, 0, 0];
  return Buffer.from([...header, ...query.subarray(HEADER_BYTES, typeAt + 4), ...records.flat()]);
}
