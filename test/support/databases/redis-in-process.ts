// A socket behind which something speaks Redis' protocol, for tests of what the engine does and not of the server: it takes every
// login, and knows the accounts that a test names.
import { Duplex } from "node:stream";
import type { Egress } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "../core-harness/connect-only-to.ts";

/** An outside with such a server at every address. */
export function redisEverywhere(accounts: ReadonlySet<string>): Egress {
  return { ...connectOnlyTo([]), openSocket: () => new RedisInProcess(accounts) };
}

class RedisInProcess extends Duplex {
  readonly #accounts: ReadonlySet<string>;

  constructor(accounts: ReadonlySet<string>) {
    super();
    this.#accounts = accounts;
  }

  override _read(): void {}

  /** One command comes in one piece: `*3\r\n$3\r\nACL\r\n$7\r\nGETUSER\r\n$3\r\nann\r\n`. */
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    const [, , , , second = "", , third = ""] = chunk.toString().split("\r\n");
    this.push(second === "GETUSER" ? (this.#accounts.has(third) ? "*0\r\n" : "*-1\r\n") : "+OK\r\n");
    done();
  }

  // Drivers call these methods of a socket.
  setNoDelay(): void {}
  setKeepAlive(): void {}
  setTimeout(): void {}
}
