import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { DescriptorSink } from "#core/audit/devices/descriptor-sink.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { until } from "#test/until.ts";
import { realScheduler } from "../stage/real-scheduler.ts";

/** More than a pipe holds. */
const LINES = `${"x".repeat(1023)}\n`.repeat(256);
const NEXT = "next\n";

test("a pipe whose reader is slow gets everything in the end, and what comes afterwards too", async () => {
  using pipe = new Pipe();
  let waits = 0;
  const sink = new DescriptorSink(
    pipe.in,
    {
      ...realScheduler,
      after(ms, run) {
        waits++;
        return realScheduler.after(ms, run);
      },
    },
    DescriptorSink.makeTurns(),
  );
  const taken = [put(sink, LINES), put(sink, NEXT)];
  await until("many tries at a full pipe", () => (waits > 20 ? true : undefined));
  assert.ok(sink.progress > 0 && sink.progress < LINES.length);
  let read = "";
  await until("all of it", () => {
    read += pipe.read();
    return read.length === LINES.length + NEXT.length ? true : undefined;
  });
  await Promise.all(taken);
  assert.equal(read, LINES + NEXT);
  assert.equal(sink.progress, read.length);
});

test("after a failure it takes lines again", async () => {
  using pipe = new Pipe();
  const sink = new DescriptorSink(pipe.in, realScheduler, DescriptorSink.makeTurns());
  pipe.leave();
  await assert.rejects(put(sink, "lost\n"), { code: "EPIPE" });
  pipe.listen();
  await put(sink, NEXT);
  assert.equal(pipe.read(), NEXT);
});

test("chunks of several threads do not mix in a pipe that takes them bit by bit", async () => {
  using pipe = new Pipe();
  const turns = DescriptorSink.makeTurns();
  const chunks = ["a", "b", "c"].map((letter) => `${letter.repeat(1023)}\n`.repeat(256));
  const taken = chunks.map((chunk) => put(new DescriptorSink(pipe.in, realScheduler, turns), chunk));
  let read = "";
  await until("all of it", () => {
    read += pipe.read();
    return read.length === LINES.length * 3 ? true : undefined;
  });
  await Promise.all(taken);
  assert.ok(read === chunks.join(""));
});

test("a thread that fails in the middle of a line lets the next one write, on a line of its own", async () => {
  using pipe = new Pipe();
  const turns = DescriptorSink.makeTurns();
  const [one, other] = [1, 2].map(() => new DescriptorSink(pipe.in, realScheduler, turns));
  assert(one && other);
  const torn = put(one, LINES);
  await until("half of it", () => (pipe.read() === "" ? undefined : true));
  pipe.leave();
  await assert.rejects(torn, { code: "EPIPE" });
  pipe.listen();
  await put(other, NEXT);
  assert.equal(pipe.read(), `\n${NEXT}`);
  await put(one, NEXT);
  assert.equal(pipe.read(), NEXT);
});

function put(sink: DescriptorSink, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    sink.write(utf8(text), (error) => (error ? reject(error) : resolve()));
  });
}

/** Neither end waits for the other. */
class Pipe {
  readonly #path = join(tmpdir(), `coffer-pipe-${process.pid}-${performance.now()}`);
  readonly in: number;
  #out: number | undefined;

  constructor() {
    execFileSync("mkfifo", [this.#path]);
    this.listen();
    this.in = openSync(this.#path, constants.O_WRONLY | constants.O_NONBLOCK);
  }

  listen(): void {
    this.#out = openSync(this.#path, constants.O_RDONLY | constants.O_NONBLOCK);
  }

  leave(): void {
    if (this.#out !== undefined) closeSync(this.#out);
    this.#out = undefined;
  }

  /** Takes the text that is in the pipe. */
  read(): string {
    assert(this.#out !== undefined);
    const buffer = Buffer.alloc(LINES.length * 2);
    try {
      return buffer.toString("latin1", 0, readSync(this.#out, buffer));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return "";
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.leave();
    closeSync(this.in);
    rmSync(this.#path);
  }
}
