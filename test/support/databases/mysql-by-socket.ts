// A server that logs in as MySQL 8 and later do at a Unix socket when its cache of passwords is empty, as after each restart: it wants
// the password itself, and takes anything else for a wrong one, a request for its key too. Or as one whose accounts are those of PAM.
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { utf8 } from "#lib/base/bytes.ts";

const METHOD = "caching_sha2_password";
/** PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH, by their lower and upper halves. */
const [LOWER, UPPER] = [0x8200, 0x0008];
const UTF8MB4 = 45;
const AUTOCOMMIT = 2;
const SCRAMBLE = "abcdefghijklmnopqrst";
const WANTS_PASSWORD = Buffer.from([1, 4]);
const WANTS_CLEAR = Buffer.from("\xfemysql_clear_password\0", "latin1");
const OK = Buffer.from([0, 0, 0, AUTOCOMMIT, 0, 0, 0]);
const HEADER_BYTES = 4;

export class MysqlBySocket implements Disposable {
  readonly path: string;
  readonly #folder: string;
  readonly #server: Server;

  private constructor(folder: string, server: Server) {
    this.#folder = folder;
    this.#server = server;
    this.path = join(folder, "mysqld.sock");
  }

  static async start(password: string, of: "cache" | "PAM" = "cache"): Promise<MysqlBySocket> {
    const demand = of === "PAM" ? WANTS_CLEAR : WANTS_PASSWORD;
    const server = createServer((socket) => serve(socket, `${password}\0`, demand));
    const started = new MysqlBySocket(mkdtempSync(join(tmpdir(), "coffer-mysql-")), server);
    await new Promise<void>((resolve) => server.listen(started.path, resolve));
    return started;
  }

  [Symbol.dispose](): void {
    this.#server.close();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

function serve(socket: Socket, password: string, demand: Uint8Array): void {
  let isIn = false;
  socket.on("error", () => {});
  socket.on("data", (data: Buffer) => {
    const number = data.readUInt8(HEADER_BYTES - 1);
    const content = data.subarray(HEADER_BYTES).toString();
    const respond = (payload: Uint8Array) => socket.write(packet(number + 1, payload));
    if (isIn) respond(OK);
    else if (number === 1) respond(demand);
    else if (content === password) isIn = respond(OK) || true;
    else socket.end(packet(number + 1, denied()));
  });
  socket.write(packet(0, greeting()));
}

function packet(number: number, payload: Uint8Array): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUIntLE(payload.length, 0, HEADER_BYTES - 1);
  header.writeUInt8(number, HEADER_BYTES - 1);
  return Buffer.concat([header, payload]);
}

function greeting(): Uint8Array {
  const flags = Buffer.alloc(8);
  flags.writeUInt16LE(LOWER, 0);
  flags.writeUInt8(UTF8MB4, 2);
  flags.writeUInt16LE(AUTOCOMMIT, 3);
  flags.writeUInt16LE(UPPER, 5);
  flags.writeUInt8(SCRAMBLE.length + 1, 7);
  const texts = [
    `\n9.6.0\0\x01\0\0\0${SCRAMBLE.slice(0, 8)}\0`,
    `${"\0".repeat(10)}${SCRAMBLE.slice(8)}\0${METHOD}\0`,
  ];
  return Buffer.concat([utf8(texts[0] ?? ""), flags, utf8(texts[1] ?? "")]);
}

function denied(): Uint8Array {
  return Buffer.concat([Buffer.from([0xff, 0x15, 0x04]), utf8("#28000Access denied")]);
}
