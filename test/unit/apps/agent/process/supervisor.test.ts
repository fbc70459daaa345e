// Secrets and signals that come while the program of exec takes its time to end.
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mock, test } from "node:test";
import { Supervisor } from "#apps/agent/process/supervisor.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

/** It notes its variable and its signal, ends once it may, with code 3, and complains of another one beside it. */
const PROGRAM = `
cd "$FOLDER"
mkdir running || { echo "a second program" >> seen; exit; }
trap 'echo ending >> seen; until test -e may-end; do sleep 0.02; done; rmdir running; exit 3' TERM
echo "$URL" >> seen
while :; do sleep 0.02; done 2>/dev/null`;

class SlowProgram implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-supervisor-"));
  readonly supervisor = new Supervisor({
    settings: { command: ["/bin/sh", "-c", PROGRAM], restartsOnChange: true, stopSignal: "SIGTERM" },
    logger: recordingLogger(),
    onEnd: (code) => assert.fail(`it ended by itself with code ${code}`),
  });

  /** Lets the time pass in which further changes are awaited. */
  use(url: string): void {
    mock.timers.enable({ apis: ["setTimeout"] });
    this.supervisor.use({ FOLDER: this.folder, URL: url });
    mock.timers.tick(500);
    mock.timers.reset();
  }

  async hasSeen(...lines: readonly string[]): Promise<void> {
    const path = join(this.folder, "seen");
    const seen = () => (existsSync(path) ? readFileSync(path, "utf8").trim().split("\n") : []);
    await until(lines.join(), () => seen().length >= lines.length || undefined);
    assert.deepEqual(seen(), lines);
  }

  mayEnd(): void {
    writeFileSync(join(this.folder, "may-end"), "");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.mayEnd();
    await this.supervisor.stop("SIGTERM");
    rmSync(this.folder, { recursive: true });
  }
}

test("a secret that changes while the program ends is for the next program, not for a second one", async () => {
  await using program = new SlowProgram();
  program.use("one");
  await program.hasSeen("one");
  program.use("two");
  await program.hasSeen("one", "ending");
  program.use("three");
  program.mayEnd();
  await program.hasSeen("one", "ending", "three");
});

test("an agent that is stopped during a restart waits for the program that still ends", async () => {
  await using program = new SlowProgram();
  program.use("one");
  await program.hasSeen("one");
  program.use("two");
  await program.hasSeen("one", "ending");
  const stopped = program.supervisor.stop("SIGTERM");
  program.mayEnd();
  assert.equal(await stopped, 3);
});

test("programs that a shell has started get the signal too, the one of their own settings", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-supervisor-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const seen = join(folder, "seen");
  const loop = "for turn in $(seq 500); do sleep 0.02; done";
  const program = `(trap "echo ended >> ${seen}; exit" INT; echo begun > ${seen}; ${loop}); true`;
  const supervisor = new Supervisor({
    settings: { command: ["/bin/sh", "-c", program], restartsOnChange: true, stopSignal: "SIGINT" },
    logger: recordingLogger(),
    onEnd: () => {},
  });
  const has = (line: string) => () => (readFileSync(seen, "utf8").includes(line) ? true : undefined);
  supervisor.use({});
  await until("the program runs", has("begun"));
  await supervisor.stop();
  await until("the child process has exited", has("ended"));
});

test("output goes to the files of the settings; one that cannot be opened is named", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-supervisor-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const run = async (outputFile: string, errorFile: string): Promise<string> => {
    const { promise: ended, resolve: onEnd } = Promise.withResolvers<number>();
    const logger = recordingLogger();
    const command = ["/bin/sh", "-c", "echo said; echo complained >&2"] as const;
    const files = { outputFile: join(folder, outputFile), errorFile: join(folder, errorFile) };
    const settings = { command, restartsOnChange: true, stopSignal: "SIGTERM", ...files } as const;
    new Supervisor({ settings, logger, onEnd }).use({});
    return `${await ended} ${logger.lines[0]?.message}`;
  };
  assert.equal(await run("out", "errors"), "0 the child process has exited");
  assert.deepEqual(
    ["out", "errors"].map((name) => readFileSync(join(folder, name), "utf8")),
    ["said\n", "complained\n"],
  );
  assert.match(await run("out", "missing/errors"), /^127 .*cannot be started: ENOENT.*missing/);
});

test("forwards a different stop signal during a restart", async () => {
  await using program = new SlowProgram();
  program.use("one");
  await program.hasSeen("one");
  program.use("two");
  await program.hasSeen("one", "ending");
  const stopped = program.supervisor.stop("SIGKILL");
  program.mayEnd();
  assert.equal(await stopped, 137);
});
