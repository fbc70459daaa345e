// The keys that a provider of tokens publishes.
import assert from "node:assert/strict";
import { generateKeyPairSync, sign } from "node:crypto";
import { test } from "node:test";
import { exportJWK, exportSPKI, generateKeyPair, SignJWT } from "jose";
import { KeySet, requirePublicKeys } from "#sdk/framework/jwt/key-set.ts";
import { KeySets } from "#sdk/framework/jwt/key-sets.ts";
import { PublishedIssuer } from "#sdk/framework/jwt/published-issuer.ts";
import { type Egress, EgressError } from "#sdk/logical/egress.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";

const MINUTE_MS = 60_000;

const URL = "https://id.example";

for (const kind of ["keys", "document"]) {
  test(`while a provider is away, logins by its old ${kind} wait for it once, not each of them`, async (t) => {
    const { publicKey, privateKey } = await generateKeyPair("ES256");
    const token = await new SignJWT({ sub: "ann", iss: URL })
      .setProtectedHeader({ alg: "ES256" })
      .sign(privateKey);
    const published = { issuer: URL, jwks_uri: URL, keys: [await exportJWK(publicKey)] };
    const text = JSON.stringify(published);
    let isAway = false;
    let asked = 0;
    const request = async () => {
      asked++;
      if (isAway) throw new EgressError("timed out", "no answer within 10 s");
      return { status: 200, text, contentType: "application/json" };
    };
    let nowMs = 0;
    t.mock.method(performance, "now", () => nowMs);
    const egress = { request } as unknown as Egress;
    const [keys, issuer] = [
      new KeySet(egress, new RecordingLogger()),
      new PublishedIssuer(egress, new RecordingLogger()),
    ];
    const logIn = async () => {
      const claims =
        kind === "keys"
          ? keys.verify(token, ["ES256"], { url: URL, caPem: "" })
          : issuer.verify(URL, token, ["ES256"]);
      assert.equal((await claims)?.sub, "ann");
    };
    await logIn();
    const once = asked;
    isAway = true;
    nowMs += 11 * MINUTE_MS;
    for (const _ of [1, 2, 3]) await logIn();
    assert.equal(asked, 2 * once);
    nowMs += MINUTE_MS;
    isAway = false;
    await logIn();
    assert.equal(asked, 3 * once);
  });
}

for (const [members, isUsed] of [
  [{ use: "jwt-svid" }, true],
  [{ key_ops: ["sign", "verify"] }, true],
  [{ key_ops: ["sign"] }, true],
  [{ use: "enc" }, false],
  [{ key_ops: ["deriveKey"] }, false],
  [{ alg: "ES384" }, false],
] as const) {
  test(`a key with ${JSON.stringify(members)} ${isUsed ? "verifies" : "is named in one warning"}`, async (t) => {
    const { publicKey, privateKey } = await generateKeyPair("ES256");
    const token = await new SignJWT({ sub: "ann" })
      .setProtectedHeader({ alg: "ES256", kid: "a" })
      .sign(privateKey);
    const text = JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: "a", ...members }] });
    const logger = new RecordingLogger();
    const warn = t.mock.method(logger, "warn");
    const keys = new KeySet({ request: async () => ({ status: 200, text }) } as unknown as Egress, logger);
    for (const _ of [1, 2]) {
      const claims = await keys.verify(token, ["ES256"], { url: URL, caPem: "" }, false);
      assert.equal(claims?.sub, isUsed ? "ann" : undefined);
    }
    assert.equal(warn.mock.callCount(), isUsed ? 0 : 1);
  });
}

test("at most 100 keys can be configured, also within one PEM text", async () => {
  const pem = `${await exportSPKI((await generateKeyPair("ES256")).publicKey)}\n`;
  requirePublicKeys("pem_keys", [pem.repeat(99), pem], assert.fail);
  assert.throws(
    () => requirePublicKeys("pem_keys", [pem.repeat(100), pem], assert.fail),
    /pem_keys: .* 100 keys/,
  );
});

test("at most 100 published keys are tried for a token without a key ID", async () => {
  const [published, other] = [await generateKeyPair("ES256"), await generateKeyPair("ES256")];
  const token = await new SignJWT({}).setProtectedHeader({ alg: "ES256" }).sign(other.privateKey);
  const text = JSON.stringify({ keys: Array(101).fill(await exportJWK(published.publicKey)) });
  const egress = { request: async () => ({ status: 200, text }) } as unknown as Egress;
  const keys = new KeySet(egress, new RecordingLogger());
  await assert.rejects(keys.verify(token, ["ES256"], { url: URL, caPem: "" }), /more than 100 keys/);
});

for (const [modulusLength, kid, isUsed] of [
  [2048, "", true],
  [2048, null, true],
  [2047, "a", false],
] as const)
  test(`${modulusLength} bits with the kid ${JSON.stringify(kid)} ${isUsed ? "verify" : "log a warning"}`, async (t) => {
    const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength });
    const parts = [{ alg: "RS256", kid }, { sub: "ann" }];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    const token = `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
    const text = JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid }] });
    const logger = new RecordingLogger();
    const warn = t.mock.method(logger, "warn");
    const keys = new KeySet({ request: async () => ({ status: 200, text }) } as unknown as Egress, logger);
    const claims = await keys.verify(token, ["RS256"], { url: URL, caPem: "" });
    assert.deepEqual([claims?.sub, warn.mock.callCount()], isUsed ? ["ann", 0] : [undefined, 1]);
  });

test("configuring a short RSA key warns", () => {
  const { publicKey } = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const warnings: string[] = [];
  requirePublicKeys("pem_keys", [String(publicKey.export({ format: "pem", type: "spki" }))], (text) =>
    warnings.push(text),
  );
  assert.match(warnings.join(), /fewer than 2048 bits/);
});

async function aProvider() {
  const { publicKey, privateKey } = await generateKeyPair("RS256");
  const token = await new SignJWT({ sub: "ann" }).setProtectedHeader({ alg: "RS256" }).sign(privateKey);
  return { token, response: { status: 200, text: JSON.stringify({ keys: [await exportJWK(publicKey)] }) } };
}

test("an unusable cached key does not prevent a refetch", async () => {
  const { token, response } = await aProvider();
  const short = generateKeyPairSync("rsa", { modulusLength: 1024 }).publicKey.export({ format: "jwk" });
  const responses = [{ status: 200, text: JSON.stringify({ keys: [short] }) }, response];
  const keys = new KeySet(
    { request: async () => responses.shift() } as unknown as Egress,
    new RecordingLogger(),
  );
  await keys.fetch({ url: URL, caPem: "" });
  assert.equal((await keys.verify(token, ["RS256"], { url: URL, caPem: "" }))?.sub, "ann");
});

test("a provider that never responds does not delay the logins of another", async () => {
  const { token, response } = await aProvider();
  const request = async ({ url }: { url: string }) =>
    url === URL ? response : Promise.withResolvers().promise;
  const sets = new KeySets(() => new KeySet({ request } as unknown as Egress, new RecordingLogger()));
  const places = [`${URL}/silent`, URL].map((url) => ({ url, caPem: "" }));
  assert.equal((await sets.verify(token, ["RS256"], places))?.sub, "ann");
});
