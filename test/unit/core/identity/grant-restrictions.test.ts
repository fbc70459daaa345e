// A grantor's deny rules hold for everything that a granted request reaches, not only for its own path.
import assert from "node:assert/strict";
import { test } from "node:test";
import { REQUEST_FOLDER } from "#core/identity/access/access-request.ts";
import { configEngine } from "#engines/config/config-engine.ts";
import { aCompany, type Company, commit, done } from "./stage/delegating-company.ts";

const rule = (path: string, ...capabilities: string[]) =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }\n`;

/** mona has these rules, and grants the wish to eve. */
async function grantedBy(company: Company, rules: string, wish: object, policies = "default") {
  await company.setPolicy("writer", rules);
  const [mona, token] = [await company.user("mona", "gives,writer"), await company.user("eve", policies)];
  await done(company.decide(mona, await company.ask(wish, token)));
  return token;
}

test("a detailed list omits the rows that the grantor is denied", async () => {
  const company = await aCompany({ mounts: [{ path: "kv/", type: "kv", options: { version: "2" } }] });
  for (const name of ["open", "payroll"])
    await done(company.core.post(`kv/data/${name}`, { data: { a: 1 } }));
  const rules = rule("kv/*", "list") + rule("kv/metadata/payroll", "deny");
  const token = await grantedBy(company, rules, { paths: "kv/*", capabilities: "list" });
  const { data } = await company.core.request({ method: "LIST", path: "kv/detailed-metadata/", token });
  assert.deepEqual(Object.keys(data.key_info), ["open"]);
});

async function fetchStatus(policies: string): Promise<number> {
  const company = await aCompany();
  await done(company.writeService(await company.user("author", "gives,finance")));
  const rules = rule("broker/use/*", "update") + rule("secret/finance/*", "deny");
  const wish = { paths: "broker/use/pay", capabilities: "update" };
  const token = await grantedBy(company, rules, wish, policies);
  const use = { token, address: "127.0.0.1", host: "pay.example.com", method: "GET", path: "/" };
  return (await company.core.post("broker/proxy/fetch/pay", use)).status;
}

test("a grant for a broker service does not reach a source that the grantor is denied", async () => {
  assert.equal(await fetchStatus("default"), 403);
});

test("a grantor's deny rules do not restrict what the recipient's own policies allow", async () => {
  assert.equal(await fetchStatus("uses"), 200);
});

test("a service stops when the role ID of its author changes", async () => {
  const company = await aCompany();
  const works = await company.service(await company.role("service"));
  await done(company.core.post("auth/apps/role/ci/role-id", { role_id: "another" }));
  assert.equal(await works(), false);
});

test("the deny rules of an unrelated grant do not restrict another grant", async () => {
  const company = await aCompany();
  await done(company.writeService(await company.user("author", "gives,finance")));
  const rules = rule("secret/wiki", "read") + rule("secret/finance/*", "deny");
  const token = await grantedBy(company, rules, { paths: "secret/wiki" });
  const id = await company.ask({ paths: "broker/use/pay", capabilities: "update" }, token);
  await done(company.decide(company.core.rootToken, id));
  const use = { token, address: "127.0.0.1", host: "pay.example.com", method: "GET", path: "/" };
  assert.equal((await company.core.post("broker/proxy/fetch/pay", use)).status, 200);
});

/** Each grantor may use the path, but is denied one of `denied`. The last one has no deny rule. */
async function statusAfterEachGrant(
  company: Company,
  { path, capability, denied }: { path: string; capability: string; denied: readonly string[] },
  send: (token: string) => Promise<{ status: number }>,
): Promise<number[]> {
  const eve = await company.user("eve", "default");
  const statuses: number[] = [];
  for (const [at, deny] of [...denied.map((one) => rule(one, "deny")), ""].entries()) {
    await company.setPolicy(`p${at}`, rule(path, capability) + deny);
    const id = await company.ask({ paths: path, capabilities: capability }, eve);
    await done(company.decide(await company.user(`grantor${at}`, `gives,p${at}`), id));
    statuses.push((await send(eve)).status);
  }
  return statuses;
}

test("two grants do not cancel each other's deny rules for inherited config namespaces", async () => {
  const company = await aCompany({ engines: [configEngine], mounts: [{ path: "config/", type: "config" }] });
  const { core } = company;
  await done(core.post("config/apps/shop", {}));
  for (const [name, inherits] of Object.entries({ base: "", middle: "base", web: "middle" })) {
    await done(core.post(`config/namespaces/shop/${name}`, { inherits }));
    await done(core.post(`config/items/shop/default/${name}/${name}`, { value: "1" }));
    await done(core.post(`config/releases/shop/default/${name}`, {}));
  }
  const path = "config/data/shop/default/web";
  const denied = ["config/data/shop/+/base", "config/data/shop/+/middle"];
  const read = (token: string) => core.get(path, token);
  const statuses = await statusAfterEachGrant(company, { path, capability: "read", denied }, read);
  assert.deepEqual(statuses, [403, 403, 200]);
});

test("two grants do not cancel each other's deny rules for nested namespaces", async () => {
  const company = await aCompany({ namespaces: ["team/kid/"] });
  const { core } = company;
  const token = (await done(core.post("team/kid/auth/token/create", { ttl: "1h" }))).auth.client_token;
  const path = "auth/token/lookup";
  const denied = [`team/${path}`, `team/kid/${path}`];
  const lookUp = (caller: string) => core.post(path, { token }, caller);
  const statuses = await statusAfterEachGrant(company, { path, capability: "update", denied }, lookUp);
  assert.deepEqual(statuses, [403, 403, 200]);
});

test("two grants do not cancel each other's deny rules for the details of a list", async () => {
  const company = await aCompany();
  const { core } = company;
  const { id } = (await done(core.post("identity/entity", { name: "hidden" }))).data;
  const path = "identity/entity/id/";
  const denied = [path + id, "identity/entity/name/hidden"];
  const shown: boolean[] = [];
  await statusAfterEachGrant(company, { path: `${path}*`, capability: "list", denied }, async (token) => {
    const listed = await core.list(path, token);
    shown.push(id in listed.data.key_info);
    return listed;
  });
  assert.deepEqual(shown, [false, false, true]);
});

test("sudo from a grant keeps the parameter constraints of that grant", async () => {
  const company = await aCompany();
  const constraints = 'allowed_parameters = { policies = ["uses"], "*" = [] }';
  await company.setPolicy(
    "writer",
    `path "auth/token/create" { capabilities = ["update", "sudo"]\n${constraints} }`,
  );
  const [mona, eve] = [await company.user("mona", "gives,writer"), await company.user("eve", "gives")];
  const decision = { decision: "grant", policy: "writer" };
  await done(company.core.post(`identity/access/request/${await company.ask({}, eve)}`, decision, mona));
  const statusOf = async (policies: string[]) =>
    (await company.core.post("auth/token/create", { policies }, eve)).status;
  assert.deepEqual([await statusOf(["uses"]), await statusOf(["finance"])], [200, 400]);
});

test("the ID of a withdrawn and forgotten request is not reused", async () => {
  const { core, ask, dora } = await aCompany();
  const first = await ask();
  await done(core.delete(`identity/access/own/${first}`, dora));
  await commit(core, (transaction) => {
    for (const key of core.store.allKeys().filter((one) => one.includes(REQUEST_FOLDER)))
      transaction.delete(key);
  });
  core.clock.advanceSeconds(60);
  assert.notEqual(await ask({ paths: "secret/*" }), first);
});

test("the recipient's own sudo keeps its parameter constraints under a grant", async () => {
  const company = await aCompany();
  const constraints = 'allowed_parameters = { policies = ["uses"], "*" = [] }';
  await company.setPolicy(
    "barred",
    `path "auth/token/create" { capabilities = ["update", "sudo"]\n${constraints} }`,
  );
  const eve = await grantedBy(company, "", { paths: "auth/token/create", capabilities: "update" }, "barred");
  assert.equal((await company.core.post("auth/token/create", { policies: ["finance"] }, eve)).status, 400);
});

const FILTER = String.raw`{{ .path | replace \"kv/metadata/\" \"kv/data/\" }}{{ .key }}`;

for (const namespace of ["", "team/"])
  test(`a grant for ${namespace}kv/ lists only the names that the grantor's filter shows`, async () => {
    const company = await aCompany({ mounts: [{ path: "kv/", type: "kv", options: { version: "2" } }] });
    const mount = `${namespace}kv/`;
    for (const name of ["open", "payroll"])
      await done(company.core.post(`${mount}data/${name}`, { data: { a: 1 } }));
    await company.setPolicy("finance", rule(`${mount}data/*`, "read"));
    const rules = `${rule(`${mount}data/open`, "read")}path "${mount}metadata/*" {
      capabilities = ["list"]
      list_scan_response_keys_filter_path = "${FILTER}"
    }`;
    const token = await grantedBy(
      company,
      rules,
      { paths: `${mount}metadata/*`, capabilities: "list" },
      "finance",
    );
    const { data } = await company.core.request({ method: "LIST", path: `${mount}metadata/`, token });
    assert.deepEqual(data.keys, ["open"]);
  });

const DETAILS = "kv/detailed-metadata/";
const listRule = (setting: string) => `path "${DETAILS}*" { capabilities = ["list"]\n${setting} }\n`;
const showsOnly = (name: string) =>
  listRule('list_scan_response_keys_filter_path = "kv/data/{{ .key }}"') + rule(`kv/data/${name}`, "read");
const HIDES_PAYROLL = rule("kv/metadata/payroll", "deny");

/** eve has her own rules, and a grant for the list from a grantor with each of the others. */
async function detailedList(own: string, ...grantors: string[]) {
  const company = await aCompany({ mounts: [{ path: "kv/", type: "kv", options: { version: "2" } }] });
  for (const name of ["open", "payroll"])
    await done(company.core.post(`kv/data/${name}`, { data: { a: 1 } }));
  await company.setPolicy("own", own);
  const token = await company.user("eve", "own");
  for (const [at, rules] of grantors.entries()) {
    await company.setPolicy(`p${at}`, rules);
    const id = await company.ask({ paths: `${DETAILS}*`, capabilities: "list" }, token);
    await done(company.decide(await company.user(`grantor${at}`, `gives,p${at}`), id));
  }
  const { data } = await company.core.request({ method: "LIST", path: DETAILS, token });
  return { keys: data.keys, details: Object.keys(data.key_info) };
}

test("a grant that lifts the recipient's filter keeps the grantor's deny rules", async () => {
  assert.deepEqual(await detailedList(showsOnly("open"), listRule("") + HIDES_PAYROLL), {
    keys: ["open", "payroll"],
    details: ["open"],
  });
});

test("a filtered grant does not cancel the deny rules of an unfiltered one", async () => {
  assert.deepEqual(
    await detailedList(rule("kv/data/*", "read"), showsOnly("open"), listRule("") + HIDES_PAYROLL),
    { keys: ["open", "payroll"], details: ["open"] },
  );
});

test("a filtered grant does not cancel the deny rules of the grant whose filter applies", async () => {
  assert.deepEqual(
    await detailedList(rule("kv/data/*", "read"), showsOnly("*") + HIDES_PAYROLL, showsOnly("open")),
    { keys: ["open", "payroll"], details: ["open"] },
  );
});

test("a grantor's deny rules do not hide details that the recipient's own filter shows", async () => {
  const { details } = await detailedList(showsOnly("payroll"), showsOnly("open") + HIDES_PAYROLL);
  assert.deepEqual(details, ["payroll"]);
});

test("of several filtered grants, the one that was approved first applies", async () => {
  const { keys } = await detailedList(rule("kv/data/*", "read"), showsOnly("payroll"), showsOnly("open"));
  assert.deepEqual(keys, ["payroll"]);
});

test("a grantor's page limit does not keep a grant from lifting the recipient's filter", async () => {
  const { keys } = await detailedList(showsOnly("open"), listRule("pagination_limit = 100"));
  assert.deepEqual(keys, ["open", "payroll"]);
});
