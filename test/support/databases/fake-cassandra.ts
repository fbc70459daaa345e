// The server's side of Cassandra's native protocol v4, as far as accounts need it
// (https://github.com/apache/cassandra/blob/trunk/doc/native_protocol_v4.spec). A real one takes a minute to start.
import { createServer, type Server, type Socket } from "node:net";
import { freePort } from "../server/free-port.ts";

const ROOT = { username: "admin", password: "root-pw" };
const HEADER_BYTES = 9;
const VERSION = 4;
const [STARTUP, QUERY, AUTH_RESPONSE] = [0x01, 0x07, 0x0f];
const [ERROR, AUTHENTICATE, RESULT, AUTH_SUCCESS] = [0x00, 0x03, 0x08, 0x10];
const [BAD_VERSION, BAD_LOGIN, SYNTAX, INVALID] = [0x000a, 0x0100, 0x2000, 0x2200];
const VARCHAR = 0x0d;
const TEXT = "'((?:[^']|'')*)'";

type Response = [opcode: number, body: Buffer];

export class FakeCassandra implements AsyncDisposable {
  readonly port: number;
  readonly caPem = "";
  readonly people = new Map([[ROOT.username, ROOT.password]]);
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(port: number) {
    this.port = port;
    this.#server = createServer((socket) => {
      this.#sockets.add(socket.on("error", () => {}));
      this.#serve(socket);
    });
  }

  static async start(): Promise<FakeCassandra> {
    const server = new FakeCassandra(await freePort());
    await new Promise<void>((resolve) => server.#server.listen(server.port, "127.0.0.1", resolve));
    return server;
  }

  get config(): Record<string, string | number> {
    return { plugin_name: "cassandra-database-plugin", hosts: "127.0.0.1", port: this.port, ...ROOT };
  }

  async users(): Promise<string[]> {
    return [...this.people.keys()].filter((name) => name !== ROOT.username).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #serve(socket: Socket): void {
    let bytes = Buffer.alloc(0);
    socket.on("data", (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk]);
      while (bytes.length >= HEADER_BYTES && bytes.length >= HEADER_BYTES + bytes.readInt32BE(5)) {
        const end = HEADER_BYTES + bytes.readInt32BE(5);
        const [header, body] = [bytes.subarray(0, HEADER_BYTES), bytes.subarray(HEADER_BYTES, end)];
        bytes = bytes.subarray(end);
        const isKnown = header.readUInt8(0) === VERSION;
        const [opcode, result] = isKnown
          ? this.#respond(header.readUInt8(4), body)
          : rejection(
              BAD_VERSION,
              "Invalid or unsupported protocol version (5); supported versions are (4/v4)",
            );
        const head = Buffer.from(header);
        head.writeUInt8(0x80 | VERSION, 0);
        head.writeUInt8(0, 1);
        head.writeUInt8(opcode, 4);
        head.writeInt32BE(result.length, 5);
        socket.write(Buffer.concat([head, result]));
        if (!isKnown) socket.end();
      }
    });
  }

  #respond(opcode: number, body: Buffer): Response {
    if (opcode === STARTUP) return [AUTHENTICATE, text("org.apache.cassandra.auth.PasswordAuthenticator")];
    if (opcode === AUTH_RESPONSE) {
      const [, name = "", password] = body.subarray(4).toString().split("\0");
      if (this.people.get(name) === password) return [AUTH_SUCCESS, integer(-1)];
      return rejection(BAD_LOGIN, `Provided username ${name} and/or password are incorrect`);
    }
    if (opcode !== QUERY) return rejection(BAD_VERSION, `unexpected message ${opcode}`);
    return this.#run(body.subarray(4, 4 + body.readInt32BE(0)).toString());
  }

  #run(query: string): Response {
    if (query === "LIST ROLES") return [RESULT, rowsOf([...this.people.keys()])];
    const locked = new RegExp(`^ALTER ROLE ${TEXT} WITH LOGIN = false$`)
      .exec(query)?.[1]
      ?.replaceAll("''", "'");
    if (locked !== undefined) {
      if (!this.people.has(locked)) return rejection(INVALID, `${locked} doesn't exist`);
      // No client can send this password.
      this.people.set(locked, "\0");
      return [RESULT, integer(1)];
    }
    const form = new RegExp(
      `^(CREATE|ALTER|DROP) USER (?:IF EXISTS )?${TEXT}(?: WITH PASSWORD ${TEXT})?(?: NOSUPERUSER)?$`,
    );
    const [, change, ...texts] = form.exec(query) ?? [];
    if (!change) return rejection(SYNTAX, `line 1:0 no viable alternative at input '${query.split(" ")[0]}'`);
    const [name = "", password = ""] = texts.map((part) => part?.replaceAll("''", "'"));
    if (this.people.has(name) === (change === "CREATE") && !query.startsWith("DROP USER IF EXISTS ")) {
      return rejection(INVALID, `${name} ${change === "CREATE" ? "already exists" : "doesn't exist"}`);
    }
    if (change === "DROP") this.people.delete(name);
    else this.people.set(name, password);
    return [RESULT, integer(1)];
  }
}

function integer(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function short(value: number): Buffer {
  return integer(value).subarray(2);
}

function text(value: string): Buffer {
  return Buffer.concat([short(Buffer.byteLength(value)), Buffer.from(value)]);
}

function rejection(code: number, message: string): Response {
  return [ERROR, Buffer.concat([integer(code), text(message)])];
}

/** One column of texts. */
function rowsOf(values: readonly string[]): Buffer {
  const column = [integer(1), integer(1), text("system_auth"), text("users"), text("name"), short(VARCHAR)];
  const rows = values.flatMap((value) => [integer(Buffer.byteLength(value)), Buffer.from(value)]);
  return Buffer.concat([integer(2), ...column, integer(values.length), ...rows]);
}
