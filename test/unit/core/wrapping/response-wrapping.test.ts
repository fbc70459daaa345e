import assert from "node:assert/strict";
import { createPublicKey, verify } from "node:crypto";
import { test } from "node:test";
import { CLEAR_VALUES } from "#core/audit/entry/value-text.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import { entryOf, TIME } from "../audit/stage/made-entry.ts";
import { wrapped, wrappingCore } from "./wrapping-core.ts";

const INVALID = [400, ["wrapping token is not valid or does not exist"]];

test("a wrapped response shows where and when it was made, and is given out once", async () => {
  const core = await wrappingCore();
  const { body } = await core.request({ method: "GET", path: "kv/a", wrapTtlSeconds: 60 });
  const { wrap_info: wrap, ...rest } = body;
  assert.deepEqual([rest.request_id, rest.data, rest.auth], ["", null, null]);
  assert.deepEqual([wrap.ttl, wrap.creation_path, "wrapped_accessor" in wrap], [60, "kv/a", false]);
  const result = await core.post("sys/wrapping/unwrap", {}, wrap.token);
  assert.deepEqual([result.status, result.data], [200, { pass: "s3cret" }]);
  const again = await core.post("sys/wrapping/unwrap", {}, wrap.token);
  assert.deepEqual([again.status, again.errors], INVALID);
});

test("T14: of a hundred requests that unwrap at once on two threads, one gets the response", async () => {
  const core = await wrappingCore();
  const { token } = await wrapped(core);
  const threads = [core, core.anotherThread()];
  const responses = await Promise.all(
    Array.from({ length: 100 }, (_, at) => {
      const asItself = at % 4 < 2;
      const thread = threads[at % 2] as typeof core;
      return asItself
        ? thread.post("sys/wrapping/unwrap", {}, token)
        : thread.post("sys/wrapping/unwrap", { token });
    }),
  );
  const winners = responses.filter(({ status }) => status === 200);
  assert.deepEqual(
    winners.map(({ data }) => data),
    [{ pass: "s3cret" }],
  );
  const others = new Set(responses.filter(({ status }) => status !== 200).map(({ errors }) => errors[0]));
  assert.deepEqual([...others], INVALID[1]);
});

test("a wrapped login keeps its token from the one who carries it", async () => {
  const core = await wrappingCore();
  const login = { method: "POST", path: "auth/staff/login/ada", token: null, wrapTtlSeconds: 60 } as const;
  const { auth, body } = await core.request(login);
  assert.equal(auth, null);
  const opened = await core.post("sys/wrapping/unwrap", {}, body.wrap_info.token);
  assert.equal(opened.auth.accessor, body.wrap_info.wrapped_accessor);
  assert.equal((await core.post("auth/token/lookup", { token: opened.auth.client_token })).status, 200);
});

test("a lookup names who wrapped a response, even after another caller rewraps it", async () => {
  const core = await wrappingCore();
  const { auth } = await core.post("auth/staff/login/ada", {}, null);
  core.policies.set("default", { "kv/a": ["read"], "sys/wrapping/unwrap": ["update"] });
  const asked = { method: "GET", path: "kv/a", wrapTtlSeconds: 60, token: auth.client_token } as const;
  const { token } = (await core.request(asked)).body.wrap_info;
  const seen = (await core.post("sys/wrapping/lookup", { token }, null)).data;
  assert.deepEqual([seen.wrapped_by, seen.creation_path], ["staff-ada", "kv/a"]);
  const again = (await core.post("sys/wrapping/rewrap", { token })).body.wrap_info;
  const { wrapped_by } = (await core.post("sys/wrapping/lookup", { token: again.token }, null)).data;
  assert.equal(wrapped_by, "staff-ada");
});

test("a wrapping token allows nothing else, and expires if unread", async () => {
  const core = await wrappingCore();
  const [spent, late] = [await wrapped(core), await wrapped(core)];
  assert.equal((await core.get("kv/a", spent.token)).status, 403);
  assert.deepEqual((await core.post("sys/wrapping/unwrap", {}, spent.token)).status, 400);
  core.clock.advanceSeconds(61);
  assert.deepEqual((await core.post("sys/wrapping/unwrap", { token: late.token })).errors, INVALID[1]);
});

test("an unread response is deleted when its token expires", async () => {
  const core = await wrappingCore();
  const records = (): number => core.store.allKeys("logical/").length;
  const before = records();
  await wrapped(core);
  assert.ok(records() > before);
  core.clock.advanceSeconds(61);
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("expiry/").length === 0, "the token is gone");
  assert.equal(records(), before);
  await core.stopLeaderTasks();
});

test("a lookup needs no token and consumes nothing; a rewrap keeps path and TTL and revokes the old token", async () => {
  const core = await wrappingCore();
  const { token, creation_time } = await wrapped(core, 90);
  const seen = await core.post("sys/wrapping/lookup", { token }, null);
  assert.deepEqual(seen.data, { creation_path: "kv/a", creation_time, creation_ttl: 90, wrapped_by: "root" });
  const renewed = (await core.post("sys/wrapping/rewrap", {}, token)).body.wrap_info;
  assert.deepEqual([renewed.creation_path, renewed.ttl], ["kv/a", 90]);
  assert.equal((await core.post("sys/wrapping/unwrap", {}, token)).status, 400);
  assert.deepEqual((await core.post("sys/wrapping/unwrap", {}, renewed.token)).data, { pass: "s3cret" });
});

test("data of the caller's own are wrapped only when the request says for how long", async () => {
  const core = await wrappingCore();
  const own = { method: "POST", path: "sys/wrapping/wrap", body: { a: [1, { b: "c" }] } } as const;
  const rejected = await core.post(own.path, own.body);
  assert.deepEqual(
    [rejected.status, rejected.errors],
    [400, ["endpoint requires response wrapping to be used"]],
  );
  const headers = { "x-vault-wrap-format": "jwt" };
  const { token } = (await core.request({ ...own, wrapTtlSeconds: 5, headers })).body.wrap_info;
  assert.match(token, /^hvs\./);
  assert.deepEqual((await core.post("sys/wrapping/unwrap", { token })).data, own.body);
});

test("rejections, empty responses and help are not wrapped", async () => {
  const core = await wrappingCore();
  const ask = (method: "GET" | "POST" | "DELETE" | "LIST", path: string, body = {}) =>
    core.request({ method, path, body, wrapTtlSeconds: 60 });
  const responses = [
    await ask("GET", "kv/none"),
    await ask("DELETE", "kv/none"),
    await ask("LIST", "kv/none"),
    await ask("POST", "sys/wrapping/unwrap", { token: "hvs.none" }),
  ];
  assert.deepEqual(
    responses.map(({ status, body }) => [status, body?.wrap_info]),
    [
      [404, undefined],
      [204, undefined],
      [404, undefined],
      [400, undefined],
    ],
  );
});

test("a deleted secret's metadata is wrapped, and keeps its status", async () => {
  const core = await wrappingCore();
  await core.post("kv2/data/a", { data: { pass: "s3cret" } });
  await core.delete("kv2/data/a");
  const { status, body } = await core.request({ method: "GET", path: "kv2/data/a", wrapTtlSeconds: 60 });
  assert.deepEqual([status, body.data], [200, null]);
  const opened = await core.post("sys/wrapping/unwrap", {}, body.wrap_info.token);
  assert.deepEqual([opened.status, opened.data.metadata.version], [404, 1]);
});

test("in the form of a JWT the token is signed with the published key, and unwraps as well", async () => {
  const core = await wrappingCore();
  const { token, accessor } = await wrapped(core, 60, { "x-vault-wrap-format": "jwt" });
  const [header, payload, signature] = token.split(".") as [string, string, string];
  const { public_key: pem } = (await core.get("sys/wrapping/pubkey", null)).data;
  const key = { key: createPublicKey(pem), dsaEncoding: "ieee-p1363" } as const;
  const isSigned = verify(
    "sha512",
    Buffer.from(`${header}.${payload}`),
    key,
    Buffer.from(signature, "base64url"),
  );
  const claims = JSON.parse(Buffer.from(payload, "base64url").toString());
  assert.deepEqual(
    [isSigned, claims.type, claims.accessor, claims.exp - claims.iat],
    [true, "wrapping", accessor, 60],
  );
  const forged = `${header}.${payload}.${Buffer.alloc(132, 1).toString("base64url")}`;
  assert.deepEqual((await core.post("sys/wrapping/unwrap", {}, forged)).errors, INVALID[1]);
  assert.deepEqual((await core.post("sys/wrapping/unwrap", {}, token)).data, { pass: "s3cret" });
});

test("a wrapped response outlives a restart", async () => {
  const core = await wrappingCore();
  const { token } = await wrapped(core);
  const { data } = await core.get("cubbyhole/response", token);
  assert.deepEqual(JSON.parse(data.response).data, { pass: "s3cret" });
  const other = await wrapped(core);
  const restarted = await core.restarted();
  const { tokens, wrapping } = restarted.thread;
  const opened = await restarted.thread.transactor.run(async (transaction) => {
    const entry = tokens.forWrapping.find(transaction, { id: other.token, caller: undefined });
    assert.ok(entry);
    return await wrapping.unwrap(transaction, entry);
  });
  assert.equal(opened.result.response.status, 200);
});

test("the audit log has the token's path and accessor but no content, even on a device that hashes nothing", async () => {
  const entry = entryOf({ values: CLEAR_VALUES, hmacAccessor: false });
  const lines: string[] = [];
  const audit: AuditLog = {
    isEnabled: true,
    request: (subject, outcome) => void lines.push(entry.line("request", subject, outcome, TIME)),
    response: (subject, outcome) => void lines.push(entry.line("response", subject, outcome, TIME)),
  };
  const core = await wrappingCore(audit);
  lines.length = 0;
  const { token, accessor } = await wrapped(core);
  const own = { method: "POST", path: "sys/wrapping/wrap", body: { pass: "s3cret" } } as const;
  await core.request({ ...own, wrapTtlSeconds: 60 });
  await core.post("sys/wrapping/rewrap", { token });
  const last = await wrapped(core);
  assert.equal((await core.post("sys/wrapping/unwrap", {}, last.token)).data.pass, "s3cret");
  const log = lines.join("");
  assert.match(log, new RegExp(`"wrap_info":{"ttl":60,.*"accessor":"${accessor}",.*"creation_path":"kv/a"`));
  assert.doesNotMatch(log, /s3cret/);
});

test("a response above max_entry_size is rejected before it is stored", async () => {
  const core = await wrappingCore();
  const body = { a: "a".repeat(600_000), b: "b".repeat(600_000) };
  const { status, errors } = await core.request({
    method: "POST",
    path: "sys/wrapping/wrap",
    body,
    wrapTtlSeconds: 60,
  });
  assert.equal(status, 413);
  assert.match(`${errors}`, /too large to wrap.*max_entry_size is 1048576/);
});
