import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { TemplateFile } from "#apps/agent/files/template-file.ts";
import { WriteBatches } from "#apps/agent/files/write-batches.ts";
import type { CommandSettings, EnvironmentRules } from "#apps/agent/settings/template-command.ts";
import { toBytes } from "#lib/templates/text/byte-text.ts";
import { recordingLogger } from "#test/recording-logger.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const withValues = (...values: string[]) => ({ origin: { secrets: values.map(toBytes), pieces: [] } });

const command = (script: string, environment: Partial<EnvironmentRules> = {}): CommandSettings => ({
  words: ["/bin/sh", "-c", script],
  timeoutMs: 10_000,
  killSignal: "SIGTERM",
  killAfterMs: 1000,
  environment: { isPristine: false, custom: [], allowed: [], denied: [], ...environment },
});

function inFolder(name: string, changes: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
  const destination = join(folder, name);
  const settings = {
    destination,
    source: undefined,
    contents: "",
    leftDelimiter: undefined,
    rightDelimiter: undefined,
    errorOnMissingKey: false,
    isErrorFatal: true,
    deniedFunctions: [],
    sandboxPath: undefined,
    permissions: undefined,
    user: "",
    group: "",
    keepsBackup: false,
    makesFolders: true,
    command: undefined,
    wait: undefined,
    ...changes,
  };
  const log = recordingLogger();
  const file = new TemplateFile(settings, { address: "http://vault", tls: {} }, log, new WriteBatches());
  return { folder, destination, file, log, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
}

const modeOf = (path: string) => statSync(path).mode & 0o777;

test("a new file gets 0640 and its folder, and leaves nothing beside it", async () => {
  using place = inFolder("deep/er/a.conf");
  await place.file.write(bytes("one"));
  assert.equal(readFileSync(place.destination, "utf8"), "one");
  assert.equal(modeOf(place.destination), 0o640);
  assert.deepEqual(readdirSync(join(place.folder, "deep/er")), ["a.conf"]);
});

test("a replaced file keeps its permissions, and the content before as .bak", async () => {
  using place = inFolder("a.conf", { keepsBackup: true });
  writeFileSync(place.destination, "one", { mode: 0o600 });
  await place.file.write(bytes("two"));
  assert.equal(modeOf(place.destination), 0o600);
  assert.equal(readFileSync(`${place.destination}.bak`, "utf8"), "one");
});

test("the command runs after a change alone", async () => {
  using place = inFolder("a.conf");
  const log = join(place.folder, "runs");
  using counted = inFolder("b.conf", { command: command(`echo x >> ${log}`) });
  await counted.file.write(bytes("one"));
  await counted.file.write(bytes("one"));
  await counted.file.write(bytes("two"));
  assert.equal(readFileSync(log, "utf8"), "x\nx\n");
});

test("the command finds the server, and gets only the variables that its rules let through", async () => {
  const script = (folder: string) => `echo "$VAULT_ADDR $MODE \${HOME-none}" > ${folder}`;
  using place = inFolder("a.conf");
  const log = join(place.folder, "seen");
  const rules = { custom: ["MODE=fast"], denied: ["HO*"] };
  using other = inFolder("b.conf", { command: command(script(log), rules) });
  await other.file.write(bytes("one"));
  assert.equal(readFileSync(log, "utf8"), "http://vault fast none\n");
});

test("a command that fails is named with its code", async () => {
  using place = inFolder("a.conf", { command: command("exit 3") });
  await assert.rejects(
    place.file.write(bytes("one")),
    /a\.conf: its command failed: \/bin\/sh exited with code 3/,
  );
});

for (const [name, good, broken] of [
  ["a.json", '{"a": 1}', '{"a": 1,}'],
  ["a.yaml", "a: 1", "a: [1"],
  ["with-bom.json", '\ufeff{"a": 1}', '\ufeff{"a": 1,}'],
  ["control.yml", "a: x\ty\r\n", "a: x\u001by"],
  ["noncharacter.yml", "a: x\ufffd", "a: x\ufffe"],
  ["carriage-return.yml", "a: 1\rb: 2", "a: x\ry"],
  ["two-documents.yml", "a: 1\n---\nb: 2", "a: 1\n---\nb: [2"],
] as const) {
  test(`${name}: unreadable content does not replace a good file, and is not shown`, async () => {
    using place = inFolder(name);
    await place.file.write(bytes(good));
    await assert.rejects(place.file.write(bytes(broken), withValues(broken)), (error: Error) => {
      assert.match(error.message, /is not valid (JSON|YAML).*the previous file is kept/);
      return !error.message.includes(broken);
    });
    assert.equal(readFileSync(place.destination, "utf8"), good);
  });
}

test("where no good file is, unreadable content is written all the same: its reader may be lenient", async () => {
  using place = inFolder("a.json");
  await place.file.write(bytes("{,}"), withValues("{,}"));
  assert.equal(readFileSync(place.destination, "utf8"), "{,}");
});

for (const [cause, name, content, values, isWritten] of [
  ["a trailing comma", "a.json", '{"a": "x-y",}', ["x-y"], true],
  ["a trailing comma beside a value that is a comma", "a.json", "[2,]", [","], true],
  ["a comment", "a.json", '// note\n{"a": "x"}', ["x"], true],
  ["a placeholder for another program", "a.yml", "a: x\nb: @version@", ["x"], true],
  ["a quote in a value", "a.json", '{"a": "x"y", "b": true}', ['x"y', "t"], false],
  ["a word where a number belongs", "a.json", '{"port": none}', ["none"], false],
  ["a missing field", "a.json", '{"port": <no value>}', [], false],
  ["a colon in a value", "a.yml", "a: x: y", ["x: y"], false],
] as const) {
  test(`content with ${cause} ${isWritten ? "replaces" : "does not replace"} a valid file`, async () => {
    using place = inFolder(name);
    writeFileSync(place.destination, "{}");
    await place.file.write(bytes(content), withValues(...values)).catch(() => undefined);
    assert.equal(readFileSync(place.destination, "utf8"), isWritten ? content : "{}");
  });
}
