// What a managed key asks of its token; the responses come from keys in this process.
import assert from "node:assert/strict";
import { test } from "node:test";
import { managedKeyPaths } from "#core/managed-keys/managed-key-paths.ts";
import {
  MANAGED_KEY,
  managedKeyKey,
  managedKeyRecord,
  managedKeySettings,
  requireUsages,
  withoutRedactedPin,
} from "#core/managed-keys/managed-key-record.ts";
import { type CallHsm, ManagedKeys } from "#core/managed-keys/managed-keys.ts";
import type { KeyUse, OperationName } from "#integrations/pkcs11/token-work.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { decryptOaep, encryptOaep, type OaepHash } from "#lib/crypto/rsa/oaep.ts";
import type { Role } from "#storage/shared/node-status.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const core = await aCore();
const { thread } = core;

function keyOf(
  settings: object,
  respond: (use: KeyUse, operation: OperationName) => unknown,
  id = "1",
  { role = "leader", held }: { role?: Role; held?: string } = {},
) {
  const record = managedKeySettings.after(
    { ...managedKeySettings.first, id, name: "k", tokenLabel: id },
    settings,
  );
  const callHsm = (async (_library, { argument, operation }) =>
    respond(argument as KeyUse, operation)) as CallHsm;
  return new ManagedKeys({
    cache: thread.cache,
    transactor: thread.transactor,
    logger: SILENT_LOGGER,
    status: { role },
    callHsm,
    copyReason: () => held,
  }).open(record, { namespace: "root" });
}

test("a key for OAEP decrypts what SHA-256 has masked, and signs nothing", async () => {
  const pair = AsymmetricKey.ofSecret((await generateKeyBytes({ type: "rsa", bits: 2048 })).secret);
  const key = keyOf({ mechanism: "9" }, ({ mechanism, data }) =>
    decryptOaep(pair, data, "hash" in mechanism ? (mechanism.hash as OaepHash) : "sha1"),
  );
  assert.deepEqual(new Uint8Array(await key.decrypt(encryptOaep(pair, utf8("secret")))), utf8("secret"));
  await assert.rejects(key.sign(new Uint8Array(32), "sha2-256"), /is for decryption/);
});

test("a mechanism that does not fit the HSM's key is rejected by name", async () => {
  const respond = (_use: KeyUse, operation: OperationName) => (operation === "find" ? [] : { kty: "EC" });
  const key = keyOf({ key_label: "ec", mechanism: "0x0001" }, respond, "mismatch");
  await assert.rejects(
    key.publicJwk(),
    /mechanism of the managed key k needs an RSA key, but the HSM's key is EC/,
  );
});

for (const [settings, jwk, reason] of [
  [
    { mechanism: "0x0001", key_bits: 4096 },
    { kty: "RSA", n: Buffer.alloc(256, 0xff).toString("base64url") },
    /has key_bits=4096, but the HSM's key has 2048 bits/,
  ],
  [{ mechanism: "0x1041", curve: "P256" }, { kty: "EC", crv: "P-384" }, /has curve=P256, but .* is on P-384/],
] as const)
  test(`an existing ${jwk.kty} key must have the configured size`, async () => {
    const respond = (_use: KeyUse, operation: OperationName) => (operation === "find" ? [] : jwk);
    await assert.rejects(keyOf({ key_label: "size", ...settings }, respond, "size").publicJwk(), reason);
  });

test("a slot can use all 64 bits", () => {
  assert.doesNotThrow(() => keyOf({ slot: "2305843009213693953" }, () => undefined));
});

test("a slot is rejected as a JSON number that would be rounded", () => {
  const parse = (json: string) => MANAGED_KEY.slot.parse(new RawJson(utf8(json)));
  assert.deepEqual(["0", "9007199254740991", '"2305843009213693953"', "2305843009213693953"].map(parse), [
    ...["0", "9007199254740991", "2305843009213693953"],
    undefined,
  ]);
});

test("settings that no token understands are rejected", () => {
  for (const [settings, reason] of [
    [{ mechanism: "0x1087" }, /mechanism must be one of 0x0001, 0x0009, 0x000d, 0x1041/],
    [{ key_bits: 1024 }, /key_bits must be/],
    [{ curve: "P224" }, /curve must be/],
    [{ curve: "constructor" }, /curve must be/],
    [{ mechanism: "toString" }, /mechanism must be/],
    [{ slot: "first" }, /slot must be a number/],
    [{ slot: "18446744073709551616" }, /slot must be a number/],
    [{ key_id: "0xabc" }, /key_id must be hexadecimal/],
  ] as const)
    assert.throws(() => keyOf(settings, () => undefined), reason);
});

for (const [title, node, reason] of [
  ["a standby", { role: "follower" }, /only the leader/],
  ["a restored copy on hold", { held: "on hold" }, /cannot generate the key "standby": on hold/],
] as const)
  test(`${title} never generates a missing key`, async () => {
    const operations: OperationName[] = [];
    const settings = { key_label: "standby", mechanism: "0x1041", allow_generate_key: true };
    const respond = (_use: KeyUse, operation: OperationName) => {
      operations.push(operation);
      return [];
    };
    await assert.rejects(keyOf(settings, respond, "standby", node).publicJwk(), reason);
    assert.deepEqual(operations, ["find"]);
  });

test("a missing key is made only where its settings allow that", async () => {
  for (const allow_generate_key of [false, true]) {
    const asked: OperationName[] = [];
    const settings = { key_label: "k", mechanism: "0x1041", allow_generate_key };
    const key = keyOf(
      settings,
      (_use, operation) => {
        asked.push(operation);
        return operation === "find" ? [] : { kty: "EC" };
      },
      `allowed-${allow_generate_key}`,
    );
    await key.publicJwk();
    assert.equal(asked.includes("make"), allow_generate_key);
  }
});

for (const firstUse of ["publicJwk", "sign"] as const)
  test(`a key that is lost after ${firstUse} is not generated again, except under a new label`, async () => {
    const generated: unknown[] = [];
    const labeled = (key_label: string) =>
      keyOf(
        { key_label, mechanism: "1", allow_generate_key: true },
        (argument, operation) => {
          if (operation === "make" && "label" in argument) generated.push(argument.label);
          return operation === "find" ? [] : { kty: "RSA" };
        },
        firstUse,
      );
    await labeled("ca")[firstUse](new Uint8Array(32), "sha2-256");
    // The next request refreshes the thread's cache.
    await core.get("sys/mounts");
    generated.length = 0;
    await assert.rejects(labeled("ca").publicJwk(), /has been used but is missing from the token/);
    await labeled("next").publicJwk();
    assert.deepEqual(generated, ["next"]);
  });

test("turning on allow_generate_key does not replace a key that was lost before", async () => {
  const keyWith = (allow_generate_key: boolean, found: object[]) =>
    keyOf(
      { key_label: "ca", mechanism: "1", allow_generate_key },
      (_use, operation) => (operation === "find" ? found : { kty: "RSA" }),
      "later",
    );
  await keyWith(false, [{}]).publicJwk();
  await core.get("sys/mounts");
  await assert.rejects(keyWith(true, []).publicJwk(), /has been used but is missing from the token/);
});

test("usages may not deny what the mechanism does", () => {
  const [ecdsa, oaep] = [{ mechanism: "0x1041" }, { mechanism: "0x0009" }];
  requireUsages({ ...ecdsa, usages: [] });
  requireUsages({ ...ecdsa, usages: ["verify", "sign", "mac"] });
  assert.throws(() => requireUsages({ ...ecdsa, usages: ["verify"] }), /usages must include sign and verify/);
  assert.throws(
    () => requireUsages({ ...oaep, usages: ["sign", "verify"] }),
    /usages must include encrypt and decrypt/,
  );
});

test("usages still apply after the mechanism changes", () => {
  const { first, after } = managedKeySettings;
  const signing = after(first, { mechanism: "0x0001", usages: ["sign", "verify"] });
  assert.throws(() => requireUsages(after(signing, { mechanism: "0x0009" })), /usages must include encrypt/);
});

test("the final newline of a PIN file is not part of the PIN", () => {
  const pinOf = (pin: string) => managedKeySettings.after(managedKeySettings.first, { pin }).pin;
  assert.deepEqual(["1234\n", "1234\r\n", "12 34 "].map(pinOf), ["1234", "1234", "12 34 "]);
});

test("writing back the PIN that a read shows keeps the stored PIN", () => {
  const { first, after, describe } = managedKeySettings;
  const stored = after(first, { pin: "1234" });
  const written = (pin: string) => after(stored, withoutRedactedPin({ pin })).pin;
  assert.deepEqual([String(describe(stored).pin), "5678"].map(written), ["1234", "5678"]);
});

test("the list has every managed key", async () => {
  const names = Array.from({ length: 10_010 }, (_, at) => `k${String(at).padStart(5, "0")}`);
  for (let at = 0; at < names.length; at += 500)
    await thread.transactor.run((transaction) => {
      for (const name of names.slice(at, at + 500))
        transaction.write(managedKeyRecord, managedKeyKey("root", name), {
          ...managedKeySettings.first,
          id: name,
          name,
        });
    });
  const list = managedKeyPaths(undefined as never, undefined as never)[0]?.operations.list;
  const { result } = await thread.transactor.run((transaction) =>
    list?.run(undefined, {
      transaction,
      request: { namespace: "root" },
      fields: { type: "pkcs11" },
    } as never),
  );
  assert.deepEqual(result, { data: { keys: names } });
});

test("a lost key is not generated again under another managed key's name", async () => {
  const settings = { token_label: "shared", key_label: "ca", mechanism: "1", allow_generate_key: true };
  const respond = (_use: KeyUse, operation: OperationName) => (operation === "find" ? [] : { kty: "RSA" });
  await keyOf(settings, respond, "first").publicJwk();
  await core.get("sys/mounts");
  await assert.rejects(keyOf(settings, respond, "second").publicJwk(), /has been used but is missing/);
});
