import assert from "node:assert/strict";
import { test } from "node:test";
import type { KeyUse } from "#integrations/pkcs11/token-work.ts";
import { concatBytes } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { openPkcs11Seal } from "#seals/pkcs11/pkcs11-seal.ts";
import { isSealedText } from "#seals/pkcs11/sealed-by-token.ts";

const SETTINGS = {
  library: "/hsm.so",
  token: { label: "one" },
  pin: { kind: "value", secret: Secret.ofText("1234") },
  key: { label: "unseal" },
  hmacKey: undefined,
  mechanism: undefined,
  oaepHash: "sha256",
  makesKeys: false,
  encryptsInToken: false,
} as const;
const TAG = new Uint8Array(16);

/** A seal unwraps with the key `usedId`, and then finds `foundId` under that label. */
async function healthAfterUnwrap(usedId: string, foundId: string): Promise<string> {
  let id = usedId;
  // The token encrypts by appending a tag.
  const ask = async (_library: string, { operation, argument }: { operation: string; argument: KeyUse }) => {
    if (operation === "find") return [{ id, type: "aes" }];
    const { verb, data } = argument;
    return verb === "Encrypt" ? concatBytes(data, TAG) : data.slice(0, -TAG.length);
  };
  const open = () => openPkcs11Seal(SETTINGS, { ask } as never);
  const wrapped = await open().wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(wrapped.kind === "wrapped");
  const restarted = open();
  assert.equal((await restarted.unwrap(wrapped.blob, "root-key")).kind, "unwrapped");
  id = foundId;
  const health = await restarted.checkHealth();
  return health.healthy ? "healthy" : health.reason;
}

test("a key that has only unwrapped cannot be replaced under its label", async () => {
  assert.match(await healthAfterUnwrap("01", "02"), /a different key with that label/);
});

test("a key without an ID is not taken for its own replacement", async () => {
  assert.equal(await healthAfterUnwrap("", ""), "healthy");
});

test("a ciphertext has an HMAC exactly if its mechanism is AES-CBC", () => {
  const texts = ["aes-cbc-pad", "aes-gcm"].flatMap((name) =>
    [2, 4].map((parts) => name + ".AAAA".repeat(parts)),
  );
  assert.deepEqual(texts.map(isSealedText), [false, true, true, false]);
});
