import assert from "node:assert/strict";
import { test } from "node:test";
import { approleCore, login, newSecretId, ROLE } from "./approle-core.ts";

test("each setting can be read, changed and reset by a path of its own", async () => {
  const core = await approleCore();
  const settings: [path: string, value: unknown, reset: unknown][] = [
    ["bind-secret-id", false, true],
    ["secret-id-bound-cidrs", ["10.0.0.0/8"], []],
    ["secret-id-num-uses", 3, 0],
    ["secret-id-ttl", 60, 0],
    ["token-max-ttl", 600, 0],
    ["token-num-uses", 4, 0],
    ["token-ttl", 60, 0],
    ["token-bound-cidrs", ["10.0.0.0/8"], []],
  ];
  await core.post(ROLE, { token_bound_cidrs: "10.0.0.0/8" });
  for (const [path, value, reset] of settings) {
    const name = path.replaceAll("-", "_");
    const read = async () => (await core.get(`${ROLE}/${path}`)).data[name];
    assert.equal((await core.post(`${ROLE}/${path}`, { [name]: value })).status, 204, path);
    assert.deepEqual(await read(), value, path);
    assert.equal((await core.delete(`${ROLE}/${path}`)).status, 204, path);
    assert.deepEqual(await read(), reset, path);
    const nothing = await core.post(`${ROLE}/${path}`);
    assert.deepEqual([nothing.status, nothing.errors], [400, [`missing ${name}`]]);
  }
});

test("settings by their old names work, and are shown by both", async () => {
  const core = await approleCore({ policies: "a,b", period: "1h", bound_cidr_list: "10.0.0.0/8" });
  const { data } = await core.get(ROLE);
  assert.deepEqual(
    [data.period, data.token_period, data.secret_id_bound_cidrs],
    [3600, 3600, ["10.0.0.0/8"]],
  );
  assert.deepEqual((await core.get(`${ROLE}/bound-cidr-list`)).data, { bound_cidr_list: ["10.0.0.0/8"] });
  await core.post(`${ROLE}/policies`, { token_policies: "c" });
  assert.deepEqual((await core.get(`${ROLE}/policies`)).data, { token_policies: ["c"] });
});

test("what cannot work is refused, and says why", async () => {
  const core = await approleCore({ secret_id_num_uses: 5, secret_id_ttl: 60 });
  await core.post("auth/approle/role/free", { bind_secret_id: false, token_bound_cidrs: "10.0.0.1" });
  const rejections: [path: string, body: Record<string, unknown>, says: string][] = [
    [ROLE, { bind_secret_id: false }, "at least one constraint should be enabled on the role"],
    [ROLE, { local_secret_ids: true }, "local_secret_ids can only be modified during role creation"],
    [ROLE, { token_policies: "root" }, 'cannot assign policy "root"'],
    ["auth/approle/role/new", { role_id: "web-id" }, "role_id already in use"],
    [`${ROLE}/secret-id`, { num_uses: 0 }, "num_uses cannot be higher than the role's secret_id_num_uses"],
    [`${ROLE}/secret-id`, { ttl: "2m" }, "ttl cannot be longer than the role's secret_id_ttl"],
    [`${ROLE}/custom-secret-id`, {}, "missing secret_id"],
    ["auth/approle/role/none/secret-id", {}, 'role "none" does not exist'],
    ["auth/approle/role/free/secret-id", {}, "bind_secret_id is not set on the role"],
  ];
  for (const [path, body, says] of rejections) {
    const { status, errors } = await core.post(path, body);
    assert.deepEqual([status, errors], [400, [says]], says);
  }
});

test("the secret id of a deleted role is gone with it: Terraform's provider knows that by status 500", async () => {
  const core = await approleCore();
  for (const action of ["lookup", "destroy"]) {
    const path = `auth/approle/role/none/secret-id-accessor/${action}`;
    const { status, errors } = await core.post(path, { secret_id_accessor: "x" });
    assert.deepEqual([status, errors], [500, ['role "none" does not exist']]);
  }
});

test("a role that is made again takes none of the secret ids of the old one, in any case of its name (CL-0.10.2c)", async () => {
  const core = await approleCore();
  const { secret_id } = await newSecretId(core);
  await core.delete("auth/approle/role/WEB");
  await core.post(ROLE, { role_id: "web-id" });
  assert.equal((await login(core, secret_id)).status, 400);
  assert.equal((await core.list(`${ROLE}/secret-id`)).status, 404);
});

test("a secret id is found by its accessor in its own role alone (CVE-2023-24999)", async () => {
  const core = await approleCore();
  await core.post("auth/approle/role/other");
  const { secret_id, secret_id_accessor } = await newSecretId(core, { metadata: { host: "a1" } });
  assert.deepEqual((await core.list(`${ROLE}/secret-id`)).data.keys, [secret_id_accessor]);
  const { data } = await core.post(`${ROLE}/secret-id-accessor/lookup`, { secret_id_accessor });
  assert.deepEqual([data.metadata, data.expiration_time], [{ host: "a1" }, "0001-01-01T00:00:00Z"]);
  const elsewhere = "auth/approle/role/other/secret-id-accessor/destroy";
  assert.equal((await core.post(elsewhere, { secret_id_accessor })).status, 404);
  assert.equal((await core.post(`${ROLE}/secret-id/lookup`, { secret_id })).status, 200);
  assert.equal((await core.post(`${ROLE}/secret-id/destroy`, { secret_id })).status, 204);
  assert.equal((await login(core, secret_id)).status, 400);
});

test("accessors are listed page by page", async () => {
  const core = await approleCore();
  for (let count = 0; count < 5; count++) await newSecretId(core);
  const path = `${ROLE}/secret-id`;
  const seen: string[] = [];
  for (const size of [2, 2, 1]) {
    const query = { limit: "2", after: seen.at(-1) ?? "" };
    const { keys } = (await core.request({ method: "LIST", path, query })).data;
    assert.equal(keys.length, size);
    seen.push(...keys);
  }
  assert.deepEqual(new Set(seen), new Set((await core.list(path)).data.keys));
});

test("expired secret IDs do not shorten a page of accessors", async () => {
  const core = await approleCore();
  for (let count = 0; count < 300; count++) await newSecretId(core, { ttl: 60 });
  for (let count = 0; count < 3; count++) await newSecretId(core);
  core.clock.advanceSeconds(61);
  const page = await core.request({ method: "LIST", path: `${ROLE}/secret-id`, query: { limit: "3" } });
  assert.equal(page.data.keys.length, 3);
});

test("the leader deletes dead secret ids, and the stored ones tell no id", async () => {
  const core = await approleCore();
  const stored = () => core.store.allKeys("logical/").filter((key) => /secret-id|accessor/.test(key));
  await newSecretId(core, { ttl: 60 });
  await core.post("auth/approle/role/gone", {});
  await core.post("auth/approle/role/gone/secret-id");
  await core.delete("auth/approle/role/gone");
  await core.post(`${ROLE}/custom-secret-id`, { secret_id: "chosen" });
  assert.equal(stored().length, 6);
  assert.ok(!stored().some((key) => key.includes("chosen")));
  core.clock.advanceSeconds(61);
  core.startLeaderTasks();
  await core.until(() => stored().length === 2, "the dead ones are deleted");
  await core.stopLeaderTasks();
  assert.equal((await login(core, "chosen")).status, 200);
  assert.equal((await core.post("auth/approle/tidy/secret-id")).status, 202);
});
