// Requests that handle every version of a key must not block their thread.
import assert from "node:assert/strict";
import { test } from "node:test";
import { turnsDuring } from "#test/event-loop-turns.ts";
import { b64, made, plain, withKey } from "./transit-stage.ts";

const VERSIONS = 600;

test("a key with many versions is restored, read, rotated and exported in slices", async (t) => {
  const core = await withKey({ type: "ecdsa-p256", exportable: true, allow_plaintext_backup: true });
  await made(core, "wrapping", { type: "rsa-2048" });
  // Edited as text, because `JSON.parse` would round the key's numbers.
  const original = plain((await core.get("transit/backup/k")).data.backup);
  const entry = /"keys":\{"1":(\{[^}]*\})/.exec(original)?.[1];
  const policy = original
    .replace('"latest_version":1', `"latest_version":${VERSIONS}`)
    .replace(/,"archived_keys":.*/, "");
  const backup = b64(`${policy},"archived_keys":{"keys":[{}${`,${entry}`.repeat(VERSIONS)}]}}`);
  // Each version takes a millisecond on this clock, however fast the machine is.
  let nowMs = performance.now();
  t.mock.method(performance, "now", () => nowMs++);
  const requests = [
    () => core.post("transit/restore/many", { backup }),
    () => core.post("transit/keys/many/rotate", {}),
    ...["keys", "export/signing-key", "byok-export/wrapping", "backup"].map(
      (path) => () => core.get(`transit/${path}/many`),
    ),
  ];
  for (const [at, request] of requests.entries()) {
    const turns = await turnsDuring(async () => assert.ok((await request()).status < 300, `request ${at}`));
    assert.ok(turns >= VERSIONS / 20, `request ${at} took ${turns} turns`);
  }
  assert.equal(Object.keys((await core.get("transit/keys/many")).data.keys).length, VERSIONS + 1);
});
