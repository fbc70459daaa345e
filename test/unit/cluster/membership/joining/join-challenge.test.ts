// A challenge is all that its issuer knows of it: for whom it is, and until when.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createChallenge, openChallenge } from "#cluster/membership/joining/join-protocol.ts";
import { Barrier } from "#core/barrier/barrier.ts";
import { TestNode } from "#test/core-harness/test-node.ts";

const SECRET = new Uint8Array(32).fill(7);
const ASKER = { serverId: "node3", pin: "ab".repeat(32) };

test("it is for one node with one certificate, for a minute", async () => {
  const { keys, status, disk } = await TestNode.initialised();
  const barrier = new Barrier({ keys, status, store: disk.store });
  const made = createChallenge(barrier, ASKER, { secret: SECRET, nowMs: 1000 });
  assert.deepEqual(openChallenge(barrier, made, { ...ASKER, nowMs: 61_000 }), SECRET);
  for (const wrong of [{ nowMs: 61_001 }, { serverId: "node4" }, { pin: "cd".repeat(32) }]) {
    assert.equal(openChallenge(barrier, made, { ...ASKER, nowMs: 1000, ...wrong }), undefined);
  }
});

test("the plaintext of a challenge is wiped once it is encrypted", () => {
  const plaintexts: Uint8Array[] = [];
  const encrypt = (_purpose: string, content: Uint8Array): Uint8Array => {
    plaintexts.push(content);
    return content.slice();
  };
  createChallenge({ encrypt } as unknown as Barrier, ASKER, { secret: SECRET, nowMs: 1000 });
  assert.deepEqual(
    plaintexts.map((bytes) => bytes.some(Boolean)),
    [false],
  );
});
