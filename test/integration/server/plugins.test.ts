// The real server with a real plugin: a program of its own, which speaks Vault's protocol of plugins.
import assert from "node:assert/strict";
import { createPublicKey, verify } from "node:crypto";
import { after, before, test } from "node:test";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const directory = new PluginDirectory();
let server: UnsealedServer;

const write = (path: string, body: object = {}) => server.root.put(`/v1/${path}`, body);
const read = (path: string) => server.root.get(`/v1/${path}`);
const publicly = async (path: string) => (await server.anybody.get(`/v1/${path}`)).expect(200).json;

before(async () => {
  server = await UnsealedServer.start({ tls: false, config: directory.config });
  (await write("sys/plugins/catalog/secret/ledger", directory.registration())).expect(204);
  (await write("sys/mounts/books", { type: "ledger" })).expect(204);
  const auth = directory.registration("ledger", ["LEDGER_TYPE=auth"]);
  (await write("sys/plugins/catalog/auth/ledger", auth)).expect(204);
  (await write("sys/auth/people", { type: "ledger" })).expect(204);
});
after(async () => {
  await server?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

test("a plugin keeps its data in the server's storage, and rejects in its own words", async () => {
  (await write("books/notes/a", { text: "one", big: 12_345 })).expect(204);
  assert.deepEqual((await read("books/notes/a")).expect(200).json.data, { text: "one", big: 12_345 });
  const names = await server.root.send({ method: "LIST", path: "/v1/books/notes" });
  assert.deepEqual(names.expect(200).json.data.keys, ["a"]);
  (await read("books/notes/none")).expect(404);
  assert.deepEqual((await write("books/notes/a", { text: "bad" })).expect(400).json.errors, [
    "this text is not wanted",
  ]);
  (await server.root.send({ method: "DELETE", path: "/v1/books/notes/a" })).expect(204);
  (await read("books/notes/a")).expect(404);
  (await read("books/nothing")).expect(404);
});

test("revoking a lease deletes what the plugin created, and a renewal follows the plugin's terms", async () => {
  const { lease_id: id, lease_duration: seconds, data } = (await read("books/creds/reader")).expect(200).json;
  assert.match(id, /^books\/creds\/reader\//);
  assert.equal(seconds, 600);
  assert.deepEqual(directory.accounts, [data.account]);
  const renewed = (await write("sys/leases/renew", { lease_id: id })).expect(200).json;
  assert.equal(renewed.lease_duration, 1200);
  (await write("sys/leases/revoke", { lease_id: id, sync: true })).expect(204);
  assert.deepEqual(directory.accounts, []);
});

test("policies tell a new thing from a changed one, and the plugin says what needs sudo", async () => {
  const policy =
    'path "books/notes/*" { capabilities = ["create"] } path "books/admin/*" { capabilities = ["read"] }';
  (await write("sys/policies/acl/writer", { policy })).expect(204);
  const { client_token: token } = (await write("auth/token/create", { policies: ["writer"] })).expect(200)
    .json.auth;
  const writer = server.anybody.with({ token });
  (await writer.put("/v1/books/notes/new", { text: "one" })).expect(204);
  (await writer.put("/v1/books/notes/new", { text: "two" })).expect(403);
  (await writer.get("/v1/books/admin/x")).expect(403);
  (await read("books/admin/x")).expect(200);
  (await server.anybody.get("/v1/books/notes/new")).expect(403);
});

test("a login by a plugin gives a token, which it renews", async () => {
  (await server.anybody.put("/v1/auth/people/login", { password: "wrong" })).expect(403);
  const { auth } = (await server.anybody.put("/v1/auth/people/login", { password: "right" })).expect(
    200,
  ).json;
  assert.deepEqual(auth.policies, ["default", "readers"]);
  assert.equal(auth.lease_duration, 600);
  const own = server.anybody.with({ token: auth.client_token });
  for (const seconds of [660, 720]) {
    const renewed = (await own.put("/v1/auth/token/renew-self", {})).expect(200).json.auth;
    assert.equal(renewed.lease_duration, seconds, "the plugin finds what it stored at the last renewal");
  }
  assert.equal(
    (await own.get("/v1/auth/token/lookup-self")).expect(200).json.data.display_name,
    "people-ada",
  );
});

test("a response that a plugin wraps unwraps once", async () => {
  const { token } = (await write("books/wrapped", { text: "for one reader" })).expect(200).json.data;
  const unwrap = () => server.anybody.with({ token }).put("/v1/sys/wrapping/unwrap");
  assert.deepEqual((await unwrap()).expect(200).json.data, { text: "for one reader" });
  (await unwrap()).expect(400);
});

test("a plugin proves to a cloud which mount it is, by keys that everybody can read", async () => {
  const { token, ttl } = (await read("books/identity")).expect(200).json.data;
  assert.equal(ttl, 120);
  const [header = "", payload = "", signature = ""] = token.split(".");
  const { kid } = JSON.parse(Buffer.from(header, "base64url").toString());
  const { accessor } = (await read("sys/mounts")).expect(200).json.data["books/"];
  const claims = JSON.parse(Buffer.from(payload, "base64url").toString());
  assert.equal(claims.sub, `plugin-identity:root:secret:${accessor}`);
  assert.deepEqual(claims.aud, ["a cloud"]);
  const { issuer, jwks_uri: uri } = await publicly("identity/oidc/plugins/.well-known/openid-configuration");
  assert.equal(claims.iss, issuer);
  assert.equal(uri, `${issuer}/.well-known/keys`);
  const { keys } = await publicly("identity/oidc/plugins/.well-known/keys");
  const jwk = keys.find((key: { kid: string }) => key.kid === kid);
  const key = createPublicKey({ key: jwk, format: "jwk" });
  const isSigned = verify(
    "sha256",
    Buffer.from(`${header}.${payload}`),
    key,
    Buffer.from(signature, "base64url"),
  );
  assert.ok(isSigned);
});

test("a mount can name the key that signs its tokens, if there is one", async () => {
  const { errors } = (await write("sys/mounts/books/tune", { identity_token_key: "none" })).expect(400).json;
  assert.deepEqual(errors, ['key "none" does not exist']);
  (await write("identity/oidc/key/own", { algorithm: "ES256" })).expect(204);
  (await write("sys/mounts/books/tune", { identity_token_key: "own" })).expect(204);
  assert.equal((await read("sys/mounts/books/tune")).expect(200).json.data.identity_token_key, "own");
  const { token } = (await read("books/identity")).expect(200).json.data;
  assert.equal(JSON.parse(Buffer.from(token.split(".")[0], "base64url").toString()).alg, "ES256");
});

test("a plugin is asked for each change of a credential that it has registered", async () => {
  const { errors } = (await write("books/changing/root", { period: 1 })).expect(400).json;
  assert.match(errors.join(), /rotation_period must be 5 seconds or more/);
  (await write("books/changing/root", { period: 5 })).expect(200);
  const changes = async () => (await read("books/changing/root")).expect(200).json.data.changes;
  await until("the second change", async () => (await changes()) >= 2 || undefined, 120_000);
});

test("help and OpenAPI come from the plugin", async () => {
  assert.match((await read("books?help=1")).expect(200).json.help, /A ledger/);
  const { paths } = (await read("sys/internal/specs/openapi")).expect(200).json;
  assert.equal(paths["/books/notes/{name}"].get.summary, "Read a note.");
});

test("the list of mounts names the program", async () => {
  const mount = (await read("sys/mounts")).expect(200).json.data["books/"];
  assert.equal(mount.running_sha256, directory.registration().sha256);
  assert.match(mount.accessor, /^ledger_/);
});

test("another version serves a mount from its next reload on, and a pin those that name none", async () => {
  directory.write("newer", "# newer");
  for (const [version, file] of [
    ["v1.0.0", "ledger"],
    ["v2.0.0", "newer"],
  ] as const) {
    const registration = { ...directory.registration(file), version };
    (await write("sys/plugins/catalog/secret/versions", registration)).expect(204);
  }
  const runs = async (mount: string) =>
    (await read("sys/mounts")).expect(200).json.data[`${mount}/`].running_plugin_version;
  (await write("sys/mounts/old", { type: "versions", config: { plugin_version: "v1.0.0" } })).expect(204);
  (await read("old/caller")).expect(200);
  assert.equal(await runs("old"), "v1.0.0");
  (await write("sys/mounts/old/tune", { plugin_version: "v2.0.0" })).expect(204);
  assert.equal(await runs("old"), "v1.0.0");
  (await write("sys/plugins/reload/secret/versions")).expect(200);
  assert.equal(await runs("old"), "v2.0.0");
  (await write("sys/plugins/pins/secret/versions", { version: "v1.0.0" })).expect(200);
  (await write("sys/mounts/pinned", { type: "versions" })).expect(204);
  assert.equal(await runs("pinned"), "v1.0.0");
});

/** Mounts a version whose notes need no token, and selects one in which they do. */
async function tuneToStricterVersion(mount: string): Promise<void> {
  for (const [version, env] of [
    ["v1.0.0", ["LEDGER_OPEN_NOTES=1"]],
    ["v2.0.0", []],
  ] as const)
    (
      await write(`sys/plugins/catalog/secret/${mount}`, {
        ...directory.registration("ledger", [...env, `MOUNT=${mount}`]),
        version,
      })
    ).expect(204);
  (await write(`sys/mounts/${mount}`, { type: mount, config: { plugin_version: "v1.0.0" } })).expect(204);
  (await server.anybody.put(`/v1/${mount}/notes/a`, { text: "kept" })).expect(204);
  (await write(`sys/mounts/${mount}/tune`, { plugin_version: "v2.0.0" })).expect(204);
}

test("the new version's access rules apply as soon as a reload returns", async () => {
  await tuneToStricterVersion("reloaded");
  const { warnings } = (await write("sys/plugins/reload/secret/reloaded")).expect(200).json;
  assert.equal(warnings, null);
  (await server.anybody.send({ method: "DELETE", path: "/v1/reloaded/notes/a" })).expect(403);
  (await read("reloaded/notes/a")).expect(200);
});

test("a version that starts after a crash gets no request that only the old one allows", async () => {
  await tuneToStricterVersion("crashed");
  (await read("crashed/crash")).expect(409);
  const { status } = await server.anybody.send({ method: "DELETE", path: "/v1/crashed/notes/a" });
  // 403 if the server has restarted the plugin first.
  assert.ok(status === 503 || status === 403, String(status));
  (await read("crashed/notes/a")).expect(200);
});

test("a reload warns if the plugin does not start", async () => {
  directory.write("broken");
  (await write("sys/plugins/catalog/secret/broken", directory.registration("broken"))).expect(204);
  (await write("sys/mounts/broken", { type: "broken" })).expect(204);
  directory.write("broken", "# replaced");
  const { warnings } = (await write("sys/plugins/reload/secret/broken")).expect(200).json;
  assert.match(warnings.join(), /the plugin of broken\/ is not running: .*checksums did not match/);
});

test("a reload's warning does not name a mount that the caller may not see", async () => {
  const policy = 'path "sys/plugins/reload/*" { capabilities = ["update"] }';
  (await write("sys/policies/acl/reloader", { policy })).expect(204);
  const { auth } = (await write("auth/token/create", { policies: ["reloader"] })).expect(200).json;
  const response = await server.as(auth.client_token).put("/v1/sys/plugins/reload/secret/broken");
  assert.deepEqual(response.expect(200).json.warnings, [
    "the plugin of a mount is not running: see the server log",
  ]);
});

test("a plugin cannot issue a token on a path that is not a login", async () => {
  assert.match((await write("auth/people/authenticated")).expect(502).json.errors[0], /returned a login/);
});

test("a lease of an auth plugin is rejected, and its account removed", async () => {
  assert.match((await read("auth/people/creds/auth")).expect(502).json.errors[0], /returned a lease/);
  assert.deepEqual([directory.history.at(-1), directory.accounts], ["auth", []]);
});

test("a plugin's list omits the details of denied items, and keeps large numbers", async () => {
  const policy =
    'path "books/users/*" { capabilities = ["list"] } path "books/users/b" { capabilities = ["deny"] }';
  (await write("sys/policies/acl/lister", { policy })).expect(204);
  const { auth } = (await write("auth/token/create", { policies: ["lister"] })).expect(200).json;
  const lister = server.anybody.with({ token: auth.client_token });
  const { text } = (await lister.send({ method: "LIST", path: "/v1/books/users" })).expect(200);
  assert.ok(text.includes('{"keys":["a","b"],"key_info":{"a":{"id":9007199254740993}}}'), text);
});

test("a plugin that crashes is started again, and an account that nobody got is removed", async () => {
  (await read("books/creds/crash")).expect(409);
  assert.equal(directory.history.at(-1), "crash");
  await until("the plugin has cleaned up", () => directory.accounts.length === 0 || undefined);
  (await write("books/notes/after", { text: "alive" })).expect(204);
});

test("a disabled mount also takes along the account that nobody got, though its plugin would keep it for a while", async () => {
  const waiting = directory.registration("ledger", ["LEDGER_WAITS=1"]);
  (await write("sys/plugins/catalog/secret/waiting", waiting)).expect(204);
  (await write("sys/mounts/waiting", { type: "waiting" })).expect(204);
  (await read("waiting/creds/crash")).expect(409);
  assert.equal(directory.accounts.length, 1);
  (await server.root.send({ method: "DELETE", path: "/v1/sys/mounts/waiting" })).expect(204);
  await until("its account is gone", () => directory.accounts.length === 0 || undefined);
});

test("a plugin that floods its log is still served, and the log reports the omission", async () => {
  (await read("books/flood")).expect(200);
  await until("the log tells of dropped lines", async () => {
    await read("books/notes/none");
    return server.process.output.includes("the plugin prints too many lines") || undefined;
  });
});

test("a replaced file does not run, and the rejection names it", async () => {
  directory.write("other");
  const registration = directory.registration("other");
  directory.write("other", "# replaced");
  const { errors } = (await write("sys/plugins/catalog/secret/other", registration)).expect(400).json;
  assert.match(errors[0], /plugin file "other": checksums did not match/);
});

test("a program of another type is rejected when it is registered", async () => {
  const { errors } = (await write("sys/plugins/catalog/auth/wrong", directory.registration())).expect(
    400,
  ).json;
  assert.match(errors[0], /is not of type auth: register it as secret/);
});

test("a disabled mount takes its plugin's accounts along", async () => {
  (await write("sys/mounts/short", { type: "ledger" })).expect(204);
  (await read("short/creds/x")).expect(200);
  assert.equal(directory.accounts.length, 1);
  (await server.root.send({ method: "DELETE", path: "/v1/sys/mounts/short" })).expect(204);
  await until("its accounts are gone", () => directory.accounts.length === 0 || undefined);
});
