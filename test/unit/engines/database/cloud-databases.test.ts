// Databases that are services of a cloud. Made-up ones answer here, which judge logins and requests by the vendors' documents.
import assert from "node:assert/strict";
import { createHash, createPublicKey, generateKeyPairSync, verify } from "node:crypto";
import { test } from "node:test";
import { pluginOf } from "#engines/database/plugins/all.ts";
import type { ConnectionDetails, Line, Session } from "#engines/database/plugins/plugin.ts";
import type { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { EgressExchangeRequest, EgressExchangeResponse } from "#sdk/logical/egress.ts";
import { databaseCore } from "#test/databases/database-core.ts";

type FakeResponse = [status: number, body: unknown, headers?: Record<string, string>];
type Asked = EgressExchangeRequest & { text: string; path: string };

/** A session with a service that is a function. */
function open(
  name: string,
  details: ConnectionDetails,
  respond: (request: Asked) => FakeResponse,
  password = "",
): Promise<Session> {
  const plugin = pluginOf(`${name}-database-plugin`);
  const exchange = async (request: EgressExchangeRequest): Promise<EgressExchangeResponse> => {
    const { pathname, search } = new URL(request.url);
    const text = Buffer.from(request.body ?? []).toString();
    const [status, body, headers = {}] = respond({ ...request, text, path: pathname + search });
    const bytes = Buffer.from(typeof body === "string" ? body : JSON.stringify(body));
    return { status, headers, bytes };
  };
  const line: Line = {
    open: () => assert.fail("no socket is needed"),
    web: { exchange },
    signal: new AbortController().signal,
    clock: { wallMs: Date.now, pause: async () => {} },
    fault: undefined,
    remainingMs: () => 9000,
  };
  return plugin.connect(plugin.settingsOf(details), password, line);
}

const account = (username: string, statement: string) => ({
  username,
  credential: { password: "new-pw" },
  statements: [statement],
  rollbackStatements: [],
  untilWallMs: Date.now() + 3 * 86_400_000 + 60_000,
});
const md5 = (...parts: string[]) => createHash("md5").update(parts.join(":")).digest("hex");

test("MongoDB Atlas: users of a project, with a login by digest for each request", async () => {
  const users = new Map<string, Record<string, unknown>>();
  const project = "5f2c1a0b9d3e4f5a6b7c8d9e";
  const atlas = ({ method, path, text, headers = {} }: Asked): FakeResponse => {
    const login = Object.fromEntries(
      Array.from(`${headers.Authorization}`.matchAll(/(\w+)="?([^",]*)"?/g), ([, word, value]) => [
        word,
        value,
      ]),
    );
    const expected = md5(
      md5("public", "MMS Public API", "private-key"),
      ...["n0nce", login.nc, login.cnonce, "auth", md5(method, path)],
    );
    const challenge =
      'Digest realm="MMS Public API", domain="", nonce="n0nce", algorithm=MD5, qop="auth", stale=false';
    if (login.response !== expected) return [401, {}, { "www-authenticate": challenge }];
    assert.equal(headers.Accept, "application/vnd.atlas.2023-01-01+json");
    const [, base, database, name = ""] = /^(.*\/databaseUsers)\/?([^/?]*)\/?([^?]*)/.exec(path) ?? [];
    assert.equal(base, `/api/atlas/v2/groups/${project}/databaseUsers`);
    if (method === "POST") {
      const user = JSON.parse(text);
      if (users.has(user.username)) return [409, { error: 409, detail: `${user.username} exists already` }];
      users.set(user.username, user);
      return [201, user];
    }
    if (!users.has(name) || database !== "admin") return [404, { error: 404, detail: "no such user" }];
    if (method === "DELETE") users.delete(name);
    if (method === "PATCH") Object.assign(users.get(name) ?? {}, JSON.parse(text));
    return [200, {}];
  };
  const details = { public_key: "public", private_key: "private-key", project_id: project };
  const session = await open("mongodbatlas", details, atlas);
  const statement = '{"roles": [{"databaseName": "app", "roleName": "readWrite"}]}';
  await session.create(account("ann", statement), 9000);
  assert.deepEqual(users.get("ann"), {
    username: "ann",
    password: "new-pw",
    databaseName: "admin",
    roles: [{ databaseName: "app", roleName: "readWrite" }],
  });
  await assert.rejects(session.create(account("ann", statement), 9000), { rejection: "taken" });
  await session.setCredential({ username: "ann", credential: { password: "later" }, statements: [] }, 9000);
  assert.equal(users.get("ann")?.password, "later");
  for (let times = 0; times < 2; times++) await session.drop("ann", [], 9000);
  assert.equal(await session.exists("ann"), false);
  const stranger = await open("mongodbatlas", { ...details, private_key: "wrong" }, atlas);
  await assert.rejects(async () => stranger.verify?.(9000), /the server rejected the login/);
});

test("Snowflake: statements in the name of a user, who signs with his key", async () => {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const spki = publicKey.export({ type: "spki", format: "der" });
  const print = `SHA256:${createHash("sha256").update(spki).digest("base64")}`;
  const statements: string[] = [];
  const snowflake = ({ path, text, headers = {} }: Asked): FakeResponse => {
    assert.equal(path, "/api/v2/statements");
    assert.equal(headers["X-Snowflake-Authorization-Token-Type"], "KEYPAIR_JWT");
    const [head = "", claims = "", signature = ""] = `${headers.Authorization}`
      .replace("Bearer ", "")
      .split(".");
    const isSigned = verify(
      "sha256",
      Buffer.from(`${head}.${claims}`),
      createPublicKey({ key: spki, type: "spki", format: "der" }),
      Buffer.from(signature, "base64url"),
    );
    const { iss, sub } = JSON.parse(Buffer.from(claims, "base64url").toString());
    assert.deepEqual([isSigned, iss, sub], [true, `ORG-ACME.KEEPER.${print}`, "ORG-ACME.KEEPER"]);
    const { statement, warehouse, database } = JSON.parse(text);
    assert.deepEqual([warehouse, database], ["small", "app"]);
    statements.push(statement);
    if (statement.startsWith("GRUNT"))
      return [422, { code: "001003", message: "SQL compilation error: new-pw" }];
    return [
      200,
      { code: "090001", data: statements.includes("DROP USER IF EXISTS v_ann") ? [] : [["V_ANN", "…"]] },
    ];
  };
  const details = {
    connection_url: "org-acme.snowflakecomputing.com/app?warehouse=small",
    username: "keeper",
    private_key: String(privateKey.export({ type: "pkcs8", format: "pem" })),
  };
  const session = await open("snowflake", details, snowflake);
  const creation =
    "CREATE USER {{name}} PASSWORD = '{{password}}' DAYS_TO_EXPIRY = {{expiration}}; GRANT ROLE r TO USER {{name}}";
  await session.create(account("v_ann", creation), 9000);
  assert.equal(await session.exists("v_ann"), true);
  const key = { public_key: "-----BEGIN PUBLIC KEY-----\nQUJD\nREVG\n-----END PUBLIC KEY-----\n" };
  await session.setCredential({ username: "v_ann", credential: key, statements: [] }, 9000);
  await session.extend({ username: "v_ann", statements: [], untilWallMs: Date.now() + 1000 }, 9000);
  await session.drop("v_ann", [], 9000);
  assert.deepEqual(statements.splice(0), [
    "CREATE USER v_ann PASSWORD = 'new-pw' DAYS_TO_EXPIRY = 3",
    "GRANT ROLE r TO USER v_ann",
    "SHOW USERS LIKE 'v_ann'",
    "ALTER USER v_ann SET RSA_PUBLIC_KEY = 'QUJDREVG'",
    "SHOW USERS LIKE 'v_ann'",
    "ALTER USER v_ann SET DAYS_TO_EXPIRY = 1",
    "SHOW USERS LIKE 'v_ann'",
    "DROP USER IF EXISTS v_ann",
    "SHOW USERS LIKE 'v_ann'",
  ]);
  const cutShort = account("v_bob", "CREATE USER {{name}}; GRUNT '{{password}}'");
  await assert.rejects(session.create(cutShort, 9000), (error: RejectedCallError) => {
    assert.equal(error.rejection, "half done");
    assert.match(
      error.message,
      /^creation_statements: Snowflake at .* returned 422: SQL compilation error: \[password\]$/,
    );
    return true;
  });
  assert.equal(statements.at(-1), "DROP USER IF EXISTS v_bob");
});

const SNOWFLAKE = {
  connection_url: "org-acme.snowflakecomputing.com/app",
  username: "keeper",
  private_key: String(
    generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs8", format: "pem" }),
  ),
};

/** @param users whether each is enabled, by its stored name */
function snowflakeWith(users: Map<string, boolean>): Promise<Session> {
  return open("snowflake", SNOWFLAKE, ({ text }) => {
    const { statement } = JSON.parse(text);
    const [, verb, quoted, plain = ""] = /^(\w+) USER (?:IF EXISTS )?(?:"(\w+)"|(\w+))/.exec(statement) ?? [];
    const name = quoted ?? plain.toUpperCase();
    if (verb === "ALTER" && !users.has(name)) return [422, { message: "User does not exist" }];
    if (statement.endsWith("DISABLED = TRUE")) users.set(name, false);
    if (verb === "DROP") users.delete(name);
    return [200, { data: Array.from(users.keys(), (one) => [one]) }];
  });
}

test("Snowflake: a user with a quoted name is renewed, locked and dropped", async () => {
  const users = new Map([["v_ann", true]]);
  const session = await snowflakeWith(users);
  await session.extend({ username: "v_ann", statements: [], untilWallMs: Date.now() }, 9000);
  await session.lock?.("v_ann", {});
  assert.deepEqual([...users], [["v_ann", false]]);
  await session.drop("v_ann", [], 9000);
  assert.equal(users.size, 0);
});

test("Snowflake: of two users whose names differ by case, the role's own is dropped", async () => {
  for (const [name, left] of [
    ['"{{name}}"', "V_ANN"],
    ["{{name}}", "v_ann"],
  ]) {
    const users = new Map(Object.entries({ v_ann: true, V_ANN: true }));
    const origin = { creation: [`CREATE USER ${name}`], revocation: [], isRandom: false, staysUsable: false };
    await (await snowflakeWith(users)).drop("v_ann", [], 9000, origin);
    assert.deepEqual([...users.keys()], [left]);
  }
});

test("Snowflake: a role's drop that misses the user fails", async () => {
  const session = await snowflakeWith(new Map([["v_ann", true]]));
  await assert.rejects(session.drop("v_ann", ["DROP USER IF EXISTS {{name}}"], 9000), /"v_ann" still exists/);
});

test("ElastiCache: passwords of users that exist already, and no others", async () => {
  const asked: Record<string, string>[] = [];
  const xml = (status: string) =>
    `<DescribeUsersResponse><Users><member><Status>${status}</Status></member></Users></DescribeUsersResponse>`;
  const aws = ({ url, text, headers = {} }: Asked): FakeResponse => {
    assert.equal(url, "https://elasticache.eu-west-1.amazonaws.com/");
    const names = Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]),
    );
    assert.match(
      `${names.authorization}`,
      /^AWS4-HMAC-SHA256 Credential=AKIAOWN\/\d{8}\/eu-west-1\/elasticache\/aws4_request, /,
    );
    const form = Object.fromEntries(new URLSearchParams(text));
    asked.push(form);
    if (form.UserId === "nobody") {
      return [
        404,
        "<ErrorResponse><Error><Code>UserNotFound</Code><Message>nobody not found.</Message></Error></ErrorResponse>",
      ];
    }
    return [200, xml(form.UserId === "slow" ? "modifying" : "active")];
  };
  const details = { url: "one.abc123.clustercfg.euw1.cache.amazonaws.com:6379", access_key_id: "AKIAOWN" };
  const session = await open("redis-elasticache", details, aws, "secret");
  const change = (username: string) =>
    session.setCredential({ username, credential: { password: "a-new-password-1" }, statements: [] }, 9000);
  await change("app");
  assert.deepEqual(asked.at(-1), {
    Action: "ModifyUser",
    Version: "2015-02-02",
    UserId: "app",
    "Passwords.member.1": "a-new-password-1",
  });
  await assert.rejects(change("nobody"), /^RejectedCallError: username: the user nobody does not exist$/);
  await assert.rejects(change("slow"), /AWS is still changing slow \(status modifying\): try again later$/);
  await assert.rejects(
    session.create(account("ann", "{}"), 9000),
    /^RejectedCallError: user creation not supported/,
  );
});

test("Couchbase: users of the cluster, whose roles stay when their passwords change", async () => {
  const users = new Map<string, Record<string, string>>();
  const couchbase = ({ url, method, path, text, headers = {} }: Asked): FakeResponse => {
    if (url.startsWith("http://away:")) return [503, "still warming up"];
    if (headers.Authorization !== `Basic ${Buffer.from("Administrator:pw").toString("base64")}`)
      return [401, ""];
    const form = Object.fromEntries(new URLSearchParams(text));
    if (path === "/whoami") return [200, { id: "Administrator", domain: "admin" }];
    const name = decodeURIComponent(path.split("/").at(-1) ?? "");
    assert.equal(path, `/settings/rbac/users/local/${encodeURIComponent(name)}`);
    if (method === "PUT") users.set(name, form);
    else if (!users.has(name)) return [404, '"Unknown user."'];
    if (method === "DELETE") users.delete(name);
    const roles = [
      { role: "data_reader", bucket_name: "app", scope_name: "*", origins: [{ type: "user" }] },
      { role: "views_admin", bucket_name: "*", origins: [{ type: "group", name: "staff" }] },
    ];
    return [200, method === "GET" ? { id: name, domain: "local", roles, groups: ["staff"] } : ""];
  };
  const details = { hosts: "couchbase://away,db.example.org", username: "Administrator" };
  const session = await open("couchbase", details, couchbase, "pw");
  const statement = '{"roles": [{"role": "data_reader", "bucket_name": "app"}], "groups": ["staff"]}';
  await session.create(account("ANN", statement), 9000);
  assert.deepEqual(users.get("ANN"), { password: "new-pw", roles: "data_reader[app]", groups: "staff" });
  await assert.rejects(session.create(account("ANN", statement), 9000), { rejection: "taken" });
  await session.setCredential({ username: "ANN", credential: { password: "later" }, statements: [] }, 9000);
  const kept = { password: "later", name: "", roles: "data_reader[app]", groups: "staff" };
  assert.deepEqual(users.get("ANN"), kept);
  for (let times = 0; times < 2; times++) await session.drop("ANN", [], 9000);
  assert.equal(users.size, 0);
  await assert.rejects(open("couchbase", details, couchbase, "wrong"), /the server rejected the login/);
});

test("settings of services are refused by name, and their keys stay secret", async () => {
  const core = await databaseCore();
  const write = (plugin: string, more: object) =>
    core.post("database/config/one", {
      plugin_name: `${plugin}-database-plugin`,
      verify_connection: false,
      ...more,
    });
  for (const [plugin, reason] of Object.entries({
    snowflake: "connection_url cannot be empty",
    mongodbatlas: "public_key is not set",
    "redis-elasticache": "region is missing: set the region of the cluster, such as eu-west-1",
    couchbase: "hosts cannot be empty",
    influxdb: "host cannot be empty",
  })) {
    assert.deepEqual((await write(plugin, { username: "x" })).errors, [reason]);
  }
  const atlas = { public_key: "public", private_key: "CANARY", project_id: "5f2c1a0b9d3e4f5a6b7c8d9e" };
  assert.match(
    (await write("mongodbatlas", { ...atlas, rotation_period: "1h" })).errors[0] ?? "",
    /^rotation_period/,
  );
  assert.equal((await write("mongodbatlas", atlas)).status, 204);
  assert.doesNotMatch(JSON.stringify((await core.get("database/config/one")).body), /CANARY/);
  assert.match(
    (await core.post("database/rotate-root/one")).errors[0] ?? "",
    /^unable to rotate root credentials: /,
  );
});
