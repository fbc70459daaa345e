import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { parseFaultCommand, runFaultCommand, withLeader } from "#apps/chaos/faults/fault-command.ts";

test("a command is split into words with a shell's quoting", () => {
  assert.deepEqual(parseFaultCommand(` ssh  a\\ b 'x; "y"' "\\"z\\""-1 ''`), [
    "ssh",
    "a b",
    'x; "y"',
    '"z"-1',
    "",
  ]);
});

test("shell syntax, an open quote and an unknown placeholder are rejected", () => {
  for (const text of ["a; b", "a | b", "a && b", "a $X", "a 'b", "a\nb", "", "{leader} x", "a {leader_ip}"])
    assert.throws(() => parseFaultCommand(text), /-fault-command/, text);
});

test("{leader} is the first label of the leader's host name, or its IP address", () => {
  const words = ["kill", "pod/{leader}", "{leader_port}"];
  assert.deepEqual(withLeader(words, "https://vault-1.vault-internal:8200"), ["kill", "pod/vault-1", "8200"]);
  assert.deepEqual(withLeader(words, "https://10.0.0.7"), ["kill", "pod/10.0.0.7", "443"]);
});

test("a leader name that could act as an option or as shell syntax is rejected", () => {
  for (const address of [
    "https://--all:8200",
    "https://a;reboot",
    "https://$(id)",
    "x://a'b",
    "node1",
    "https://.a",
  ])
    assert.throws(() => withLeader(["kill", "{leader}"], address), /no valid host name/, address);
});

test("a command that fails or is missing is an error", async () => {
  const { signal } = new AbortController();
  await assert.rejects(runFaultCommand(["sh", "-c", "exit 4"], signal), /exited with 4/);
  await assert.rejects(runFaultCommand(["/no/such/program"], signal), /could not start/);
});

test("a command gets this process's stderr, not a pipe that closes after the run", {
  skip: process.platform !== "linux",
}, async () => {
  const command = ["sh", "-c", 'test /proc/$$/fd/2 -ef "/proc/$0/fd/2"', String(process.pid)];
  await assert.doesNotReject(runFaultCommand(command, new AbortController().signal));
});

test("a command has its own process group, so a later Ctrl-C spares the servers that it starts", async () => {
  await assert.doesNotReject(runFaultCommand(["sh", "-c", "kill -0 -$$"], new AbortController().signal));
});

/**
 * Signals a process while it runs a script that prints "healed" only if its child gets the signal too.
 * @returns the script's later output, and the signal that terminated the process
 */
async function signalDuringScript(signal: NodeJS.Signals): Promise<[string, string | null]> {
  const script = `trap : TERM HUP; sh -c 'echo started >&2; exec sleep 30' || echo healed >&2`;
  const program = `
    const { runFaultCommand } = await import(${JSON.stringify(import.meta.resolve("#apps/chaos/faults/fault-command.ts"))});
    const interruption = new AbortController();
    process.once("SIGTERM", () => interruption.abort());
    await runFaultCommand(["sh", "-c", ${JSON.stringify(script)}], interruption.signal, { timeoutMs: 60000, graceMs: 60000 });`;
  const runner = spawn(process.execPath, ["--no-warnings", "--input-type=module", "--eval", program]);
  const exit = once(runner, "exit");
  await once(runner.stderr, "readable");
  runner.kill(signal);
  const output = await text(runner.stderr);
  return [output, (await exit)[1]];
}

test("SIGTERM reaches a running script and its children, and the run continues to its cleanup", async () => {
  const [output, terminatedBy] = await signalDuringScript("SIGTERM");
  assert.deepEqual([output.includes("healed"), terminatedBy], [true, null]);
});

test("SIGHUP reaches a running script, and still terminates the run", async () => {
  const [output, terminatedBy] = await signalDuringScript("SIGHUP");
  assert.deepEqual([output.includes("healed"), terminatedBy], [true, "SIGHUP"]);
});

test("an interrupted command can finish undoing its fault", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-fault-command-"));
  const healed = join(folder.path, "healed");
  const interruption = new AbortController();
  const running = runFaultCommand(["sh", "-c", 'cat /dev/null && touch "$0"', healed], interruption.signal);
  interruption.abort();
  await running;
  assert.ok(existsSync(healed));
});

test("a command that exceeds the time limit is stopped, even if it ignores SIGTERM", async () => {
  const command = ["sh", "-c", "trap '' TERM; exec tail -f /dev/null"];
  const running = runFaultCommand(command, new AbortController().signal, { timeoutMs: 50, graceMs: 10 });
  await assert.rejects(running, /did not finish within 0.05 s/);
});
