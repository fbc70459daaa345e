// Users and applications log in while the leader is killed, and every issued token stays valid.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";
import { until } from "#test/until.ts";

const CLIENTS = 8;
/** Logins of each phase: before the leader is killed, and after another one leads. */
const LOGINS = 20;
/** A busy machine hashes passwords slowly. */
const TIMEOUT_MS = 90_000;

const cluster = await startCluster({ nodes: 3 });
after(() => cluster[Symbol.asyncDispose]());

test("a leader that is killed during a login storm loses no token that a client got", async () => {
  const logins = await prepareLogins();
  const tokens: string[] = [];
  const storm = new AbortController();
  const clients = Array.from({ length: CLIENTS }, async (_, at) => {
    for (let turn = at; !storm.signal.aborted; turn++) {
      const node = cluster.running[turn % cluster.running.length];
      const [path, body] = logins[turn % logins.length] ?? ["", {}];
      // A killed node answers nobody. Its unfinished logins may be lost: their clients have no token.
      const response = await node?.client.put(path, body).catch(() => undefined);
      if (!response) continue;
      if (response.status === 200) tokens.push(response.json.auth.client_token);
      else assert.ok(response.status >= 409, `${response.status}: ${response.text}`);
    }
  });
  try {
    await until("clients are logged in", () => tokens.length >= LOGINS || undefined, TIMEOUT_MS);
    const killed = await cluster.leader();
    await killed.end("SIGKILL");
    const before = tokens.length;
    const enough = before + LOGINS;
    await until("clients log in again", () => tokens.length >= enough || undefined, TIMEOUT_MS);
  } finally {
    storm.abort();
    await Promise.all(clients);
  }
  const [node] = cluster.running;
  assert.ok(node);
  for (const token of tokens) {
    const response = await node.client.with({ token }).get("/v1/auth/token/lookup-self");
    assert.equal(response.status, 200, response.text);
  }
  assert.equal(new Set(tokens).size, tokens.length);
});

test("a browser login that spans a leader change completes once, through any node", async () => {
  const redirect = "http://localhost:8250/oidc/callback";
  await using provider = await TestProvider.start({ redirectUris: [redirect] });
  const leader = await cluster.leader();
  const root = cluster.root(leader);
  await writeUntilTaken(root, "/v1/sys/auth/oidc", { type: "oidc" });
  await writeUntilTaken(root, "/v1/auth/oidc/config", { ...CLIENT, oidc_discovery_url: provider.url });
  await writeUntilTaken(root, "/v1/auth/oidc/role/web", {
    user_claim: "sub",
    allowed_redirect_uris: redirect,
  });
  const begin = { role: "web", redirect_uri: redirect };
  const begun = await leader.client.put("/v1/auth/oidc/oidc/auth_url", begin);
  const { url } = await logInByBrowser(begun.expect(200).data.auth_url, "ann");
  (await root.put("/v1/sys/step-down")).expect(204);
  await cluster.leader();
  const finish = () => leader.client.get(`/v1/auth/oidc/oidc/callback${url.search}`);
  const tries = async () => {
    const one = await finish();
    return one.status < 500 ? one : undefined;
  };
  const response = await until("a node leads again", tries, TIMEOUT_MS);
  assert.equal(response.expect(200).json.auth.metadata.role, "web");
  assert.equal((await finish()).status, 400);
});

/** Path and body of a login with each of three methods. */
async function prepareLogins(): Promise<[string, object][]> {
  const root = cluster.root(await cluster.leader());
  const write = (path: string, body: object) => writeUntilTaken(root, `/v1/${path}`, { ...body });
  for (const type of ["userpass", "approle", "jwt"]) await write(`sys/auth/${type}`, { type });
  await write("auth/userpass/users/ann", { password: "pw" });
  await write("auth/approle/role/web", { bind_secret_id: false, secret_id_bound_cidrs: "127.0.0.0/8" });
  await write("auth/approle/role/web/role-id", { role_id: "web" });
  const { publicKey, privateKey } = await generateKeyPair("ES256");
  await write("auth/jwt/config", { jwt_validation_pubkeys: await exportSPKI(publicKey) });
  await write("auth/jwt/role/ci", { role_type: "jwt", user_claim: "sub", bound_subject: "job" });
  const token = new SignJWT({ sub: "job" }).setProtectedHeader({ alg: "ES256" }).setIssuedAt();
  const jwt = await token.setExpirationTime("1h").sign(privateKey);
  const fast: [string, object][] = [
    ["/v1/auth/approle/login", { role_id: "web" }],
    ["/v1/auth/jwt/login", { role: "ci", jwt }],
  ];
  return [...fast, ...fast, ["/v1/auth/userpass/login/ann", { password: "pw" }]];
}
