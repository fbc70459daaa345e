import assert from "node:assert/strict";
import { test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import { quotaPaths } from "#core/quotas/quota-paths.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { parseBody } from "#http-api/parameters.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { DEFAULT_JSON_LIMITS } from "#lib/base/json/json-limits.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const LIMITS = "sys/quotas/rate-limit";

async function withQuotas(audit?: AuditLog): Promise<TestCore> {
  const engineAt = {
    "kv/": kvEngine,
    "other/": kvEngine,
    "auth/userpass/": userpassEngine,
    "auth/approle/": approleEngine,
    "auth/cert/": certEngine,
  };
  const paths = quotaPaths((asked) => {
    const found = Object.entries(engineAt).find(([path]) => `${asked}/`.startsWith(path));
    return found && { entry: { path: found[0] }, engine: found[1] };
  });
  const engine = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const mounts = [
    { path: "sys/", type: "system" },
    { path: "kv/", type: "kv" },
    { path: "other/", type: "kv" },
    { path: "auth/userpass/", type: "userpass" },
    { path: "auth/approle/", type: "approle" },
    { path: "auth/cert/", type: "cert" },
    { path: "identity/", type: "identity" },
  ];
  const policies = { readers: { "kv/*": ["read" as const] } };
  const core = await aCore({
    engines: [engine, kvEngine, userpassEngine, approleEngine, certEngine],
    mounts,
    policies,
    ...(audit && { audit }),
  });
  for (const path of ["kv/a", "kv/b", "kv/b/c", "other/a"]) await core.post(path, { x: 1 });
  return core;
}

/** How many requests of a client in a row are answered. */
async function responded(core: TestCore, path: string, from = "10.0.0.1"): Promise<number> {
  for (let count = 0; count < 20; count++) {
    const { status } = await core.request({ method: "GET", path, from });
    if (status === 429) return count;
  }
  return Number.POSITIVE_INFINITY;
}

test("a limit is shown as it was written, until it is deleted", async () => {
  const core = await withQuotas();
  assert.equal((await core.list(LIMITS)).status, 404);
  assert.equal((await core.post(`${LIMITS}/all`, { rate: 12.5, path: "" })).status, 204);
  assert.equal((await core.post(`${LIMITS}/b`, { rate: "7", path: "/kv/b/*", interval: "1m" })).status, 204);
  assert.deepEqual((await core.list(LIMITS)).data, { keys: ["all", "b"] });
  const { data } = await core.get(`${LIMITS}/all`);
  const common = { type: "rate-limit", role: "", block_interval: 0, group_by: "ip", secondary_rate: 0 };
  assert.deepEqual(data, { ...common, name: "all", path: "", rate: 12.5, interval: 1, inheritable: true });
  const below = { name: "b", path: "kv/b/*", rate: 7, interval: 60, inheritable: false };
  assert.deepEqual((await core.get(`${LIMITS}/b`)).data, { ...common, ...below });
  for (const name of ["all", "b", "b"]) assert.equal((await core.delete(`${LIMITS}/${name}`)).status, 204);
  assert.equal((await core.get(`${LIMITS}/b`)).status, 404);
});

test("each client is counted by the most specific limit, and by no other", async () => {
  const core = await withQuotas();
  await core.post(`${LIMITS}/all`, { rate: 6, interval: 60 });
  await core.post(`${LIMITS}/kv`, { rate: 5, interval: 60, path: "kv" });
  await core.post(`${LIMITS}/below`, { rate: 4, interval: 60, path: "kv/b*" });
  await core.post(`${LIMITS}/one`, { rate: 3, interval: 60, path: "kv/b/c" });
  const paths = ["kv/b/c", "kv/b", "kv/a", "other/a"];
  const counts: number[] = [];
  for (const path of paths) counts.push(await responded(core, path));
  assert.deepEqual(counts, [3, 4, 5, 6]);
  assert.equal(await responded(core, "kv/a", "10.0.0.2"), 5);
  core.clock.advanceSeconds(60);
  assert.equal(await responded(core, "kv/a"), 5);
});

test("a limit that is changed or made again counts from 0, and one that is written as it was goes on", async () => {
  const core = await withQuotas();
  const write = (path = "kv") => core.post(`${LIMITS}/kv`, { rate: 2, interval: 60, path });
  await write();
  assert.equal(await responded(core, "kv/a"), 2);
  await write();
  assert.equal(await responded(core, "kv/a"), 0);
  await write("kv/a*");
  assert.equal(await responded(core, "kv/a"), 2);
  await core.delete(`${LIMITS}/kv`);
  await write();
  assert.equal(await responded(core, "kv/a"), 2);
});

test("a rejected client hears when to come back, and an admitted one what is left, if that is wanted", async () => {
  const core = await withQuotas();
  await core.post(`${LIMITS}/kv`, { rate: 1, interval: 60, path: "kv/" });
  assert.deepEqual((await core.get("kv/a")).headers, {});
  const rejected = await core.get("kv/a");
  assert.deepEqual(
    [rejected.status, rejected.errors, rejected.headers],
    [429, ['request path "kv/a": rate limit quota exceeded'], { "Retry-After": "60" }],
  );
  await core.post("sys/quotas/config", { enable_rate_limit_response_headers: true });
  const ofOther = await core.request({ method: "GET", path: "kv/a", from: "10.0.0.2" });
  const shown = { "X-Ratelimit-Limit": "1", "X-Ratelimit-Remaining": "0", "X-Ratelimit-Reset": "60" };
  assert.deepEqual(ofOther.headers, shown);
});

test("health checks and unsealing are exempt until an operator says otherwise", async () => {
  const core = await withQuotas();
  const { data } = await core.get("sys/quotas/config");
  assert.ok(["sys/health", "sys/unseal"].every((path) => data.rate_limit_exempt_paths.includes(path)));
  await core.post("sys/quotas/config", { rate_limit_exempt_paths: "kv/a,kv/b*" });
  await core.post(`${LIMITS}/kv`, { rate: 1, interval: 60, path: "kv" });
  assert.equal(await responded(core, "kv/a"), Number.POSITIVE_INFINITY);
  assert.equal(await responded(core, "kv/b/c"), Number.POSITIVE_INFINITY);
  assert.equal(await responded(core, "kv/c"), 1);
});

test("a limit for everybody counts all addresses together", async () => {
  const core = await withQuotas();
  await core.post(`${LIMITS}/kv`, { rate: 4, interval: 60, path: "kv", group_by: "none" });
  for (const [from, count] of [
    ["10.0.0.1", 4],
    ["10.0.0.2", 0],
  ] as const) {
    assert.equal(await responded(core, "kv/a", from), count);
  }
});

test("a limit for entities counts users, wherever they are, and others by a rate of their own", async () => {
  const core = await withQuotas();
  const mount_accessor = core.thread.mounts.at("root", "auth/userpass/")?.accessor;
  const { data } = await core.post("identity/entity", { name: "ann" });
  await core.post("identity/entity-alias", { name: "ann", canonical_id: data.id, mount_accessor });
  await core.post("auth/userpass/users/ann", { password: "pw", token_policies: "readers" });
  const login = await core.post("auth/userpass/login/ann", { password: "pw" }, null);
  const token = login.auth.client_token;
  const limit = { rate: 5, secondary_rate: 2, interval: 60, path: "kv", group_by: "entity_then_ip" };
  await core.post(`${LIMITS}/kv`, limit);
  const asAnn = async (from: string) =>
    (await core.request({ method: "GET", path: "kv/a", from, token })).status;
  const statuses = [];
  for (const from of ["10.0.0.1", "10.0.0.2", "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4"]) {
    statuses.push(await asAnn(from));
  }
  assert.deepEqual(statuses, [200, 200, 200, 200, 200, 429]);
  assert.equal(await responded(core, "kv/a", "10.0.0.1"), 2);
  assert.equal(await responded(core, "kv/a", "10.0.0.2"), 2);
});

test("a quota follows its mount, and is deleted with it", async () => {
  const core = await withQuotas();
  const { mounts, transactor } = core.thread;
  await core.post(`${LIMITS}/kv`, { rate: 3, interval: 60, path: "kv/b*" });
  await core.post(`${LIMITS}/other`, { rate: 1000, path: "other" });
  const change = (work: (transaction: Transaction, kv: MountEntry) => unknown, path: string) =>
    core.node.turns.during(
      transactor.run((transaction) => work(transaction, mounts.at("root", path) as MountEntry)),
    );
  await change((transaction, kv) => mounts.move(transaction, "root", kv, "moved/here/"), "kv/");
  assert.equal((await core.get(`${LIMITS}/kv`)).data.path, "moved/here/b*");
  assert.equal(await responded(core, "moved/here/b"), 3);
  await change((transaction, kv) => mounts.remove(transaction, "root", kv), "moved/here/");
  assert.deepEqual((await core.list(LIMITS)).data, { keys: ["other"] });
});

test("a limit on one user's login counts all spellings of the name", async () => {
  const core = await withQuotas();
  await core.post(`${LIMITS}/bob`, { rate: 2, interval: 60, path: "auth/userpass/login/Bob" });
  const statuses = [];
  for (const name of ["bob", "BOB", "Bob", "ann"]) {
    statuses.push((await core.post(`auth/userpass/login/${name}`, { password: "x" }, null)).status);
  }
  assert.deepEqual(statuses, [400, 400, 429, 400]);
});

test("a limit on a role counts the logins with it, before all other limits", async () => {
  const core = await withQuotas();
  await core.post("auth/approle/role/web", { bind_secret_id: false, token_bound_cidrs: "10.0.0.0/8" });
  await core.post("auth/approle/role/web/role-id", { role_id: "id-of-web" });
  const path = "auth/approle";
  assert.equal((await core.post(`${LIMITS}/web`, { rate: 2, interval: 60, path, role: "Web" })).status, 204);
  await core.post(`${LIMITS}/logins`, { rate: 1, interval: 60, path: `${path}/login` });
  const rejectedAfter = async (role_id: string | number) => {
    for (let count = 0; ; count++)
      if ((await core.post(`${path}/login`, { role_id }, null)).status === 429) return count;
  };
  assert.deepEqual([await rejectedAfter("id-of-web"), await rejectedAfter("another")], [2, 1]);
  assert.equal((await core.get(`${LIMITS}/web`)).data.role, "Web");
  assert.equal((await core.get(`${path}/role/web`)).status, 200);
  // The login takes a number for its text.
  await core.post("auth/approle/role/app", { bind_secret_id: false, token_bound_cidrs: "10.0.0.0/8" });
  await core.post("auth/approle/role/app/role-id", { role_id: "12345" });
  await core.post(`${LIMITS}/app`, { rate: 3, interval: 60, path, role: "app" });
  assert.equal(await rejectedAfter(12345), 3);
});

test("a login that is sent as a form counts toward its role's limit (GHSA-5v22)", async () => {
  const core = await withQuotas();
  await core.post("auth/approle/role/web", { role_id: "id-of-web" });
  await core.post(`${LIMITS}/web`, { rate: 2, interval: 60, path: "auth/approle", role: "web" });
  const form = parseBody(
    utf8("role_id=id%2Dof-web"),
    "application/x-www-form-urlencoded",
    DEFAULT_JSON_LIMITS,
  );
  // The harness passes these on as they are, like the fields of a form.
  const query = Object.fromEntries(form) as Record<string, string>;
  const statuses = [];
  for (const sent of [{ body: { role_id: "id-of-web" } }, { query }, { query }])
    statuses.push(
      (await core.request({ method: "POST", path: "auth/approle/login", token: null, ...sent })).status,
    );
  assert.deepEqual(statuses, [400, 400, 429]);
});

test("a login that does not name its role does not avoid the role's limit", async () => {
  const core = await withQuotas();
  const limit = { rate: 2, interval: 60, path: "auth/cert", role: "web" };
  assert.equal((await core.post(`${LIMITS}/web`, limit)).status, 204);
  const second = await core.post(`${LIMITS}/again`, { ...limit, role: "WEB" });
  assert.match(`${second.errors}`, /quota rule with similar properties exists/);
  const statuses = [];
  for (const login of [{ name: "other" }, {}, {}, {}])
    statuses.push((await core.post("auth/cert/login", login, null)).status);
  assert.deepEqual(statuses, [400, 400, 400, 429]);
});

test("rejected requests are audited only if that is wanted", async () => {
  const rejections: string[] = [];
  const request: AuditLog["request"] = (_subject, { error }) => {
    if (error) rejections.push(String(error));
  };
  const core = await withQuotas({ isEnabled: true, request, response: () => {} });
  await core.post(`${LIMITS}/kv`, { rate: 1, interval: 60, path: "kv" });
  assert.equal(await responded(core, "kv/a"), 1);
  assert.deepEqual(rejections, []);
  await core.post("sys/quotas/config", { enable_rate_limit_audit_logging: true });
  assert.equal(await responded(core, "kv/a"), 0);
  assert.match(rejections.join(), /rate limit quota exceeded/);
});

for (const [what, body, says] of [
  ["no rate", { path: "" }, /^'rate' is invalid/],
  ["a rate that no cell can count", { rate: 1e7 }, /^rate: must be at most 1000000 requests/],
  ["a mount that is not there", { rate: 1, path: "/not-exist" }, /^invalid mount path "not-exist\/"$/],
  [
    "a role of a secrets engine",
    { rate: 1, path: "kv", role: "web" },
    /^Mount path "kv\/" is not a valid auth/,
  ],
  [
    "a role where there are users",
    { rate: 1, path: "auth/userpass", role: "web" },
    /^Mount path "auth\/userpass\/" does not support use with role-based quotas$/,
  ],
  [
    "a role and a path",
    { rate: 1, path: "auth/approle/login", role: "web" },
    /^Quotas cannot contain both a path suffix and a role/,
  ],
  [
    "the place of another limit",
    { rate: 1, path: "kv/" },
    /similar properties exists under the name "first"$/,
  ],
  ["an unknown grouping", { rate: 1, group_by: "role" }, /^invalid grouping mode "role": expected ip, none/],
  ["a second rate for addresses", { rate: 1, secondary_rate: 1 }, /^secondary rate is only valid when/],
  ["heirs of a mount", { rate: 1, path: "other", inheritable: true }, /^only namespace quotas can be/],
  ["no heirs of the server", { rate: 1, inheritable: false }, /^all global quotas must be inheritable/],
  ["a block without end", { rate: 1, block_interval: "1000h" }, /^block_interval: expected 0 to 2592000/],
] as const) {
  test(`a limit with ${what} is rejected`, async () => {
    const core = await withQuotas();
    await core.post(`${LIMITS}/first`, { rate: 1000, path: "kv" });
    const { status, errors } = await core.post(`${LIMITS}/second`, body);
    assert.equal(status, 400);
    assert.match(errors.join(), says);
  });
}
