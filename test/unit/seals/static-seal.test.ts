import assert from "node:assert/strict";
import { test } from "node:test";
import { readSealsOfText } from "#config/seal-text.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { SealSettingError } from "#seals/seal.ts";
import type { KeySources } from "#seals/static-key.ts";
import { openConfigured, openStaticSeal, STATIC, type StaticSealSettings } from "#seals/static-seal.ts";
import { assertNoLeak } from "#test/assert-no-leak.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { nonceOfLocalBlob } from "#test/nonce-of-local-blob.ts";
import { runSealContract } from "../../conformance/seal-contract.ts";

const KEY = utf8("canary-of-the-static-key-1234567");
const NEWER_KEY = utf8("canary-of-a-newer-static-key-678");
const NOWHERE: KeySources = {
  environment: {},
  readFile: () => {
    throw new Error("no file is read here");
  },
};
const surroundings = { sources: NOWHERE, onWarning: (warning: string) => assert.fail(warning) };
const open = (settings: StaticSealSettings) => openStaticSeal(settings, surroundings);

runSealContract({
  ...STATIC,
  open: async () => open({ currentKeyId: "2025-1", currentKey: KEY.toHex() }),
  openWithOtherKey: async () => open({ currentKeyId: "2025-1", currentKey: NEWER_KEY.toHex() }),
  openAfterRotation: async () =>
    open({
      currentKeyId: "2026-1",
      currentKey: NEWER_KEY.toBase64(),
      previousKeyId: "2025-1",
      previousKey: KEY.toHex(),
    }),
  nonceOf: (blob) => nonceOfLocalBlob(blob, "static"),
  keyBytes: [KEY, NEWER_KEY],
});

const current = { currentKeyId: "1", currentKey: KEY.toHex() };
const rejected: [string, StaticSealSettings, string][] = [
  ["nothing set", {}, "current_key: is missing"],
  [
    "a key without a name",
    { currentKey: KEY.toHex() },
    "current_key_id: is missing: each key requires its own ID",
  ],
  ["a name without a key", { currentKeyId: "1" }, "current_key: is missing although its ID is set"],
  ["an empty key", { currentKeyId: "1", currentKey: "" }, "current_key: is missing although its ID is set"],
  [
    "a name with a line end",
    { ...current, currentKeyId: "1\n2" },
    "current_key_id: is not 1 to 256 printable ASCII characters",
  ],
  [
    "a name without end",
    { ...current, currentKeyId: "1".repeat(257) },
    "current_key_id: is not 1 to 256 printable ASCII characters",
  ],
  [
    "a previous key without a name",
    { ...current, previousKey: KEY.toHex() },
    "previous_key_id: is missing: each key requires its own ID",
  ],
  [
    "a previous name without a key",
    { ...current, previousKeyId: "0" },
    "previous_key: is missing although its ID is set",
  ],
  ["a previous key only", { previousKeyId: "0", previousKey: KEY.toHex() }, "current_key: is missing"],
  [
    "two keys of one name",
    { ...current, previousKeyId: "1", previousKey: NEWER_KEY.toHex() },
    "previous_key_id: is the same as current_key_id but names a different key",
  ],
  [
    "a short previous key",
    { ...current, previousKeyId: "0", previousKey: KEY.toHex().slice(2) },
    "previous_key: is not 32 bytes in hexadecimal or base64",
  ],
];

for (const [what, settings, message] of rejected) {
  test(`${what} is rejected: ${message}`, () => {
    assert.throws(
      () => open(settings),
      (error) => {
        assert.ok(error instanceof SealSettingError);
        assert.equal(error.message, message);
        assertNoLeak(KEY, error);
        assertNoLeak(NEWER_KEY, error);
        return true;
      },
    );
  });
}

test("the same key named twice by one name is one key", async () => {
  const seal = open({ ...current, previousKeyId: "1", previousKey: KEY.toBase64() });
  const made = await seal.wrap(Secret.ofText("root"), "root-key");
  assert.ok(made.kind === "wrapped");
  assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unwrapped");
});

test("a key that was replaced under the same name is told from a name that is not known", async () => {
  const made = await open(current).wrap(Secret.ofText("root"), "root-key");
  assert.ok(made.kind === "wrapped");
  const replaced = await open({ currentKeyId: "1", currentKey: NEWER_KEY.toHex() }).unwrap(
    made.blob,
    "root-key",
  );
  const renamed = await open({ currentKeyId: "2", currentKey: KEY.toHex() }).unwrap(made.blob, "root-key");
  assert.deepEqual(replaced, { kind: "wrong-key", reason: 'it was not encrypted with key "1"' });
  assert.deepEqual(renamed, {
    kind: "wrong-key",
    reason: 'it was encrypted with key "1"; the seal has key "2"',
  });
});

test("a rotation runs to its end: the blob wrapped again opens without the old key", async () => {
  const before = await open(current).wrap(Secret.ofText("root"), "root-key");
  assert.ok(before.kind === "wrapped");
  const next = { currentKeyId: "2", currentKey: NEWER_KEY.toHex() };
  const both = open({ ...next, previousKeyId: "1", previousKey: KEY.toHex() });
  const old = await both.unwrap(before.blob, "root-key");
  assert.ok(old.kind === "unwrapped" && old.needsRewrap);
  const after = await both.wrap(old.secret, "root-key");
  assert.ok(after.kind === "wrapped");
  const alone = await open(next).unwrap(after.blob, "root-key");
  assert.ok(alone.kind === "unwrapped" && !alone.needsRewrap);
  assert.deepEqual(new Uint8Array(alone.secret.reveal()), utf8("root"));
});

test("a configured seal unwraps with its previous key", async () => {
  const keyOf = (id: string, key: Uint8Array) => ({
    id,
    key: { kind: "value", secret: Secret.ofText(key.toHex()) } as const,
  });
  const made = await open(current).wrap(Secret.ofText("secret"), "root-key");
  const settings = { current: keyOf("2", NEWER_KEY), previous: keyOf("1", KEY) };
  const seal = openConfigured(settings as Parameters<typeof openConfigured>[0], new RecordingLogger());
  assert.equal(made.kind === "wrapped" && (await seal.unwrap(made.blob, "root-key")).kind, "unwrapped");
});

test("a malformed current key is named, also next to a valid previous key", () => {
  const current = 'current_key_id = "2"\ncurrent_key = "short"';
  const previous = `previous_key_id = "1"\nprevious_key = "${KEY.toHex()}"`;
  const { problem } = readSealsOfText(`seal "static" {\n${current}\n${previous}\n}`, {});
  assert.match(problem ?? "", /current_key: must be 32 bytes/);
});
