import assert from "node:assert/strict";
import { test } from "node:test";
import { currentFailure } from "#apps/cli/commands/kubernetes/sidecar-log.ts";

const TIME = "2027-01-01T00:00:00.000Z";
const READ = '[WARN]  agent: no secret exists: next_try_in=1m secret="vault.read(kv/a)"';
const RENDER = "[ERROR] agent: cannot be written: template=/a.json";
const LOGIN = "[ERROR] agent: login failed: denied: next_try_in=5m";
const VAULT = '[WARN] (view) vault.read(kv/a): no secret exists (retry attempt 3 after "1s")';

for (const [name, lines, seconds, isFailing] of [
  ["a failed read", [READ], 100, true],
  ["a failed read that was not repeated", [READ], 200, false],
  ["a recovered read", [READ, "[INFO]  agent: vault.read(kv/a): no longer failing"], 1, false],
  ["the recovery of another read", [READ, "[INFO]  agent: vault.read(kv/b): no longer failing"], 1, true],
  ["a failed template and a login", [RENDER, "[INFO]  agent: logged in"], 300, true],
  ["a recovered template", [RENDER, "[INFO]  agent: /a.json: no longer failing"], 1, false],
  ["a failed login", [LOGIN], 300, true],
  ["a recovered login", [LOGIN, "[INFO]  agent: logged in: method=approle"], 1, false],
  ["advice", ["[WARN]  agent: /a.json is not valid JSON", "{ a command's output"], 1, false],
  ["Vault Agent's failed read", [VAULT], 1, true],
] as const) {
  test(`a sidecar is ${isFailing ? "failing" : "ok"} after ${name}`, () => {
    const log = lines.map((line) => (line.startsWith("[") ? `${TIME} ${line}` : line)).join("\n");
    assert.equal(currentFailure(log, Date.parse(TIME) + seconds * 1000) !== undefined, isFailing);
  });
}

test("a log in JSON is understood", () => {
  const line = { "@level": "warn", "@message": "denied", "@timestamp": TIME, next_try_in: "1s" };
  assert.equal(currentFailure(JSON.stringify(line), Date.parse(TIME)), 'denied next_try_in="1s"');
});
