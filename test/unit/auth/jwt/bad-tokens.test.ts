// Tokens that nobody may log in with, though each looks nearly right.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import { CompactSign, exportJWK, exportSPKI, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const NOW = START_MS / 1000;
const ROLE = { role_type: "jwt", user_claim: "sub", bound_audiences: "coffer", token_policies: "ci" };
const GOOD = { sub: "job", aud: "coffer", iat: NOW, exp: NOW + 600 };

const provider = await generateKeyPair("RS256");
const stranger = await generateKeyPair("RS256");
const pem = await exportSPKI(provider.publicKey);
const base64 = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");

/** Keys, and whatever headers of tokens name: it must only be asked for keys. */
const asked: string[] = [];
const jwks = JSON.stringify({
  keys: [{ ...(await exportJWK(provider.publicKey)), kid: "one", alg: "RS256" }],
});
const server = createServer(({ url }, outgoing) => {
  asked.push(url ?? "");
  if (url === "/moved") outgoing.writeHead(302, { location: elsewhere });
  outgoing.end(jwks);
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const elsewhere = `${url.replace("127.0.0.1", "localhost")}/elsewhere`;
after(() => {
  server.closeAllConnections();
  server.close();
});

async function withConfig(config: object, role: object = ROLE): Promise<TestCore> {
  const mounts = [{ path: "auth/jwt/", type: "jwt" }];
  const core = await aCore({ engines: [jwtEngine], mounts, egress: () => connectOnlyTo([url]) });
  const { status, errors } = await core.post("auth/jwt/config", { ...config });
  assert.ok(status < 300, errors?.join());
  assert.equal((await core.post("auth/jwt/role/ci", { ...role })).status, 204);
  return core;
}

const login = (core: TestCore, jwt: string) => core.post("auth/jwt/login", { role: "ci", jwt }, null);

function signed(claims: object, header: object = {}, { privateKey } = provider): Promise<string> {
  return new SignJWT(claims as JWTPayload)
    .setProtectedHeader({ alg: "RS256", kid: "one", ...header })
    .sign(privateKey);
}

const [head, body, signature] = (await signed(GOOD)).split(".") as [string, string, string];
const withHmac = `${base64({ alg: "HS256" })}.${body}`;
const twice = `{"sub":"job","aud":"coffer","exp":${NOW + 600},"sub":"root"}`;
const bad: [string, string, () => string | Promise<string>][] = [
  ["T17", "no algorithm", () => `${base64({ alg: "none" })}.${body}.`],
  ["T17", "no algorithm, and a signature", () => `${base64({ alg: "none" })}.${body}.${signature}`],
  [
    "T18",
    "the public key as a secret",
    () => `${withHmac}.${createHmac("sha256", pem).update(withHmac).digest("base64url")}`,
  ],
  ["T19", "a key id that is a path", () => signed(GOOD, { kid: "../../../dev/null" }, stranger)],
  ["T19", "a key id that is an address", () => signed(GOOD, { kid: `${url}/kid` }, stranger)],
  ["T19", "a key id that is SQL", () => signed(GOOD, { kid: "x' UNION SELECT 'key" }, stranger)],
  ["T20", "an address of keys", () => signed(GOOD, { jku: `${url}/jku` }, stranger)],
  ["T20", "an address of certificates", () => signed(GOOD, { x5u: `${url}/x5u` }, stranger)],
  ["T20", "its own key", async () => signed(GOOD, { jwk: await exportJWK(stranger.publicKey) }, stranger)],
  ["T21", "no end, and an old start", () => signed({ ...GOOD, iat: NOW - 3600, exp: undefined })],
  ["T21", "no times at all", () => signed({ sub: "job", aud: "coffer" })],
  ["T22", "a start in the far future", () => signed({ ...GOOD, nbf: NOW + 1e9, exp: NOW + 2e9 })],
  [
    "T24",
    "a claim that stands twice",
    () =>
      new CompactSign(Buffer.from(twice))
        .setProtectedHeader({ alg: "RS256", kid: "one" })
        .sign(provider.privateKey),
  ],
  ["T25", "5 MB", () => signed({ ...GOOD, much: "x".repeat(5 * 1024 * 1024) })],
  ["T26", "padding", () => `${head}.${body}=.${signature}`],
  ["T26", "letters of the other base64", () => `${head}.${body}.${signature.replace(/^../, "+/")}`],
  ["T26", "a line feed", () => `${head}.\n${body}.${signature}`],
];

for (const [id, what, make] of bad) {
  test(`${id}: a token with ${what} is refused`, async () => {
    const jwt = await make();
    for (const config of [{ jwt_validation_pubkeys: pem }, { jwks_url: `${url}/keys` }]) {
      const core = await withConfig(config);
      const { status, errors } = await login(core, jwt);
      assert.equal(status, 400);
      assert.match(errors.join(), /^error validating token/);
      assert.equal((await login(core, `${head}.${body}.${signature}`)).status, 200);
    }
    assert.deepEqual([...new Set(asked)], ["/keys"]);
  });
}

test("T23, CVE-2024-5798: an audience counts the same as text and in a list, and a bound one is demanded", async () => {
  const bound = { ...ROLE, bound_audiences: "other,coffer" };
  const unbound = { ...ROLE, bound_audiences: "", bound_subject: "job" };
  const expected: [object, string | string[] | undefined, number][] = [
    [bound, "coffer", 200],
    [bound, ["a", "coffer"], 200],
    [bound, "a", 400],
    [bound, ["a", "b"], 400],
    [bound, "coffer,other", 400],
    [bound, [], 400],
    [bound, undefined, 400],
    [unbound, "coffer", 400],
    [unbound, ["coffer"], 400],
    [unbound, undefined, 200],
  ];
  for (const [role, aud, status] of expected) {
    const core = await withConfig({ jwt_validation_pubkeys: pem }, role);
    const response = await login(core, await signed({ ...GOOD, aud }));
    assert.equal(response.status, status, JSON.stringify([role, aud]));
  }
});

test("T27: keys that have moved to another host are not fetched there", async () => {
  const core = await withConfig({ jwks_url: `${url}/moved`, skip_jwks_validation: true });
  assert.equal((await login(core, `${head}.${body}.${signature}`)).status, 502);
  assert.ok(asked.includes("/moved") && !asked.includes("/elsewhere"));
});
