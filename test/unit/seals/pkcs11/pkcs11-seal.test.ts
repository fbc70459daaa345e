import assert from "node:assert/strict";
import { after, test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { EnvelopeSeal } from "#seals/envelope-seal.ts";
import { openPkcs11Seal, PKCS11 } from "#seals/pkcs11/pkcs11-seal.ts";
import type { Pkcs11Settings } from "#seals/pkcs11/pkcs11-settings.ts";
import { nonceOfEnvelope } from "#test/nonce-of-envelope.ts";
import { PIN, SoftHsm, withoutSoftHsm } from "#test/pkcs11/soft-hsm.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

test("a token of SoftHSM is there", { skip: withoutSoftHsm }, () => {});
if (!withoutSoftHsm) testWithTokens();

function testWithTokens(): void {
  const hsm = new SoftHsm("one", "two");
  const modules = hsm.modules();
  after(() => {
    modules.close();
    hsm[Symbol.dispose]();
  });
  let isAway = false;

  const open = (changes: Partial<Pkcs11Settings> = {}, through = modules): EnvelopeSeal<Pkcs11Settings> => {
    const settings = {
      library: hsm.library,
      token: { label: "one" },
      pin: { kind: "value", secret: Secret.ofText(PIN) },
      key: { label: "unseal" },
      hmacKey: undefined,
      mechanism: undefined,
      oaepHash: "sha1",
      makesKeys: true,
      encryptsInToken: false,
      ...changes,
    } as const;
    return openPkcs11Seal(settings, {
      ask: (library, question) =>
        through.ask(
          library,
          isAway ? { ...question, access: { ...question.access, token: { slot: "1" } } } : question,
        ),
    });
  };

  runSealContract({
    ...PKCS11,
    open: async () => open(),
    openWithOtherKey: async () => open({ token: { label: "two" } }),
    openAfterRotation: async () => open({ key: { label: "next" } }),
    cutOff: () => {
      isAway = true;
      return () => {
        isAway = false;
      };
    },
    nonceOf: (blob) => nonceOfEnvelope(blob, "pkcs11"),
    keyBytes: [utf8(PIN)],
  });

  test("each mechanism opens what another setting has wrapped since", async () => {
    const root = Secret.ofText("the root key");
    const ways = {
      "aes-cbc-pad": { hmacKey: { label: "hmac" } },
      "rsa-oaep": { mechanism: "rsa-oaep", key: { label: "rsa" } },
      "rsa-oaep in the token": { mechanism: "rsa-oaep", key: { label: "rsa" }, encryptsInToken: true },
    } as const;
    for (const [name, changes] of Object.entries(ways)) {
      const seal = open(changes);
      const wrapped = await seal.wrap(root, "root-key");
      assert.ok(wrapped.kind === "wrapped", name);
      assert.ok(
        Buffer.from(wrapped.blob)
          .toString("latin1")
          .includes(name.split(" ")[0] ?? ""),
      );
      const outcome = await open().unwrap(wrapped.blob, "root-key");
      assert.deepEqual(outcome.kind === "unwrapped" && outcome.secret.reveal(), root.reveal());
    }
  });

  test("a key that has wrapped the root key is not generated again when it is missing", async () => {
    const key = { label: "lost" };
    const wrapped = await open({ key }).wrap(Secret.ofText("the root key"), "root-key");
    assert.ok(wrapped.kind === "wrapped");
    const token = { label: "two" };
    const restarted = open({ key, token });
    assert.equal((await restarted.unwrap(wrapped.blob, "root-key")).kind, "wrong-key");
    assert.match(JSON.stringify(await restarted.checkHealth()), /in use but missing from the token/);
    assert.equal((await open({ key, token, makesKeys: false }).checkHealth()).healthy, false);
  });

  test("a key that another server generated under the label of a lost key is not used", async () => {
    const key = { label: "replaced" };
    const token = { label: "one" };
    const seal = open({ key, token });
    assert.equal((await seal.checkHealth()).healthy, true);
    token.label = "two";
    assert.equal((await open({ key, token }).checkHealth()).healthy, true);
    // The first failure clears the cached key, so the second check looks it up by its label.
    await seal.checkHealth();
    assert.match(JSON.stringify(await seal.checkHealth()), /a different key with that label/);
    token.label = "one";
    assert.equal((await seal.checkHealth()).healthy, true);
  });

  test("a restored key is preferred to its replacement, whichever ID sorts first", async () => {
    const key = { label: "restored" };
    hsm.importAesKey("one", { ...key, id: "ff" });
    const running = open({ key });
    const wrapped = await running.wrap(Secret.ofText("the root key"), "root-key");
    assert.ok(wrapped.kind === "wrapped");
    hsm.importAesKey("one", { ...key, id: "00" });
    // Another process, whose health check runs before it unseals.
    using restarted = new DisposableStack();
    const fresh = restarted.adopt(hsm.modules(), (one) => one.close());
    const seal = open({ key }, fresh);
    await seal.checkHealth();
    await seal.unwrap(wrapped.blob, "root-key");
    await seal.checkHealth();
    assert.equal(seal.needsRewrap(wrapped.blob), false);
  });

  test("another HMAC key or mechanism needs a rewrap, even with the same key", async () => {
    const key = { label: "cbc" };
    const wrapped = await open({ key, hmacKey: { label: "h1" } }).wrap(Secret.ofText("root"), "root-key");
    assert.ok(wrapped.kind === "wrapped");
    const verdicts = [];
    for (const hmacKey of [{ label: "h1" }, { label: "h2" }, undefined]) {
      const seal = open({ key, hmacKey });
      await seal.checkHealth();
      verdicts.push(seal.needsRewrap(wrapped.blob));
    }
    assert.deepEqual(verdicts, [false, true, true]);
  });

  test("an OAEP hash that the token rejects is named", async () => {
    const seal = open({ mechanism: "rsa-oaep", key: { label: "rsa" }, oaepHash: "sha256" });
    assert.match(JSON.stringify(await seal.checkHealth()), /may not support rsa_oaep_hash/);
  });

  test("a missing key is made only if that is wanted, and a rejected PIN is told", async () => {
    const reasonOf = async (changes: Partial<Pkcs11Settings>) => {
      const health = await open(changes).checkHealth();
      return health.healthy ? "" : health.reason;
    };
    assert.match(await reasonOf({ makesKeys: false, key: { label: "none" } }), /no aes or rsa key "none"/);
    const pin = { kind: "value", secret: Secret.ofText("wrong") } as const;
    assert.match(await reasonOf({ pin }), /the token one rejected the PIN: Coffer does not send it again/);
    assert.equal(await reasonOf({}), "");
  });
}
