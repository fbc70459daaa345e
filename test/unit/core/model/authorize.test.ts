import assert from "node:assert/strict";
import { test } from "node:test";
import { isAuthorized, rejectionOf } from "#core/model/authorize.ts";
import { DelegatedAcl } from "#core/model/delegation.ts";
import { Principal } from "#core/model/principal.ts";
import { isOpened } from "#core/model/tokenless-access.ts";
import { ROOT_ACL } from "#core/policies/matching/compiled-acl.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { kvV1 } from "#engines/kv/v1/kv-v1.ts";
import { seconds } from "#sdk/logical/fields/scalars.ts";
import { reads } from "#sdk/logical/path.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { aclOf, CONTROL_GROUP, policyText, ruleText } from "#test/policies/acl-of.ts";
import { probeEngine, probePaths, SERVED } from "../pipeline/stage/probe-paths.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { principalOf } from "../tokens/stage/token-state.ts";

const WHO = reads((_engine, { caller }) => ({ data: { policies: caller?.policies ?? [] } }));
const PATHS = {
  plain: {},
  everywhere: { inNamespaces: true },
  open: { access: "none" },
  own: { access: "self" },
  members: { access: "node" },
  shared: { servesNodes: true },
  metrics: { opening: "metrics" },
  "only-read": { operations: { read: SERVED } },
  renamed: { alsoPermittedBy: "probe/former" },
  "users/:name": { caseless: ["name"] },
  "files/:name*": {},
  optional: { access: "none", optionalAuth: true, operations: { read: WHO } },
  "in-body": { callerToken: "name", operations: { update: WHO } },
  new: { exists: () => false },
  keys: { exists: () => false, createsWithUpdate: true },
  typed: { fields: { ttl: seconds("A TTL.") } },
  untyped: { fields: { ttl: seconds("A TTL.") }, takesAnyParameter: true },
  names: { operations: { list: reads(() => ({ data: { keys: ["a", "b"] } })) } },
  parameters: {
    operations: {
      list: reads((_engine, { request }) => ({ data: { keys: [...request.parameters.keys()] } })),
    },
  },
  exempt: { needsNoApproval: true, operations: { read: SERVED } },
  stream: { opensStream: true },
  upload: { rawBody: {} },
  local: { runsOn: "asked" },
  sealed: { whenSealed: "serve" },
} as const satisfies Parameters<typeof probePaths>[0];

/** @param policy of the token that `ask` and `allows` use */
async function aCaller(policy = "") {
  const core = await aSystem(probePaths(PATHS), {
    engines: [probeEngine("probe", PATHS), kvV1, cubbyholeEngine],
    mounts: ["probe", "kv", "cubbyhole"].map((type) => ({ path: `${type}/`, type })),
    policyTexts: { caller: policy },
    namespaces: ["team/"],
  });
  const token = await childOf(core, { policies: ["caller"], no_default_policy: true });
  const ask = (method: TestRequest["method"], path: string, more: Partial<TestRequest> = {}) =>
    core.request({ method, path, token, ...more });
  const checkOf = (method: TestRequest["method"], path: string, principal = principalOf(core, token)) => {
    const request = asRequest({ method, path }, token);
    return {
      request,
      route: core.thread.router.find("root", request.path),
      principal,
      operation: request.operation,
    };
  };
  const allows = (...check: Parameters<typeof checkOf>) => isAuthorized(checkOf(...check));
  return { core, token, ask, checkOf, allows };
}

test("cluster members need no token on their paths, and no token opens a path that is only theirs", async () => {
  const { core } = await aCaller();
  for (const [path, status] of Object.entries({
    members: 200,
    shared: 200,
    metrics: 200,
    plain: 403,
    none: 403,
  })) {
    const request = { method: "GET", path: `sys/${path}`, token: null } as const;
    assert.equal((await core.request({ ...request, isFromNode: true })).status, status, path);
    assert.equal((await core.request(request)).status, 403, path);
  }
  const { status, thrown } = await core.get("sys/members");
  assert.deepEqual([status, (thrown as Error).cause], [403, "only cluster members may use this path"]);
});

test("a listener opens only the paths of the openings that it names", () => {
  const [metrics, plain] = probePaths({ metrics: PATHS.metrics, plain: {} });
  const opened = [metrics, plain, undefined].map((path) => isOpened(path, new Set(["metrics"])));
  assert.deepEqual([...opened, isOpened(metrics, new Set(["rekey"]))], [true, false, false, false]);
});

test("a namespace serves only the system paths that are declared for it, or need no policy", async () => {
  const { core } = await aCaller();
  const ask = (method: TestRequest["method"], path: string) =>
    core.request({ method, path, namespace: "team" });
  for (const path of ["sys/everywhere", "sys/open", "sys/own", "probe/plain"])
    assert.equal((await ask("GET", path)).status, 200, path);
  assert.deepEqual((await ask("GET", "sys/plain")).errors, [
    "operation only available in the root namespace",
  ]);
  assert.equal((await ask("HELP", "sys/plain")).status, 200);
  assert.deepEqual(
    [(await ask("POST", "sys/only-read")).status, (await ask("GET", "sys/none")).status],
    [405, 404],
  );
});

test("update on a path's former name allows its updates and deletes, unless its own rule restricts them", async () => {
  const former = policyText({ "probe/former": "update read" });
  for (const [policy, expected] of [
    [former, [true, true, false, false]],
    [policyText({ "probe/former": "delete read" }), [false, false, false, false]],
    [`${former}\n${policyText({ "probe/renamed": "deny" })}`, [false, false, false, false]],
    [`${former}\n${ruleText("probe/renamed", "update delete", CONTROL_GROUP)}`, [false, false, false, false]],
  ] as const) {
    const { allows } = await aCaller(policy);
    const methods = ["POST", "DELETE", "GET"] as const;
    assert.deepEqual(
      [...methods.map((one) => allows(one, "probe/renamed")), allows("POST", "probe/plain")],
      expected,
    );
  }
});

test("a deny rule covers every spelling of its path, except that a folder of secrets is another object", async () => {
  const denied = ["probe/users/admin", "probe/files/a", "kv/a", "cubbyhole/a"];
  const { allows } = await aCaller(
    policyText({ "*": "read list", ...Object.fromEntries(denied.map((path) => [path, "deny"])) }),
  );
  for (const path of ["probe/users/Admin", "probe/users/admin/", "probe/users/Admin/", "probe/files/a/"])
    assert.equal(allows("GET", path), false, path);
  for (const path of ["probe/users/Other/", "probe/files/b/", "kv/a/", "cubbyhole/a/", "probe/"])
    assert.equal(allows("GET", path), true, path);
});

test("delegated permissions do not reach mounts whose data depends on the caller", async () => {
  const { core, token, allows } = await aCaller();
  const acl = new DelegatedAcl({
    scope: aclOf(policyText({ "*": "read" })),
    delegator: ROOT_ACL,
    recipient: aclOf(),
    within: "",
  });
  const delegated = principalOf(core, token).delegatedBy({ acl, authPreconditions: [] });
  for (const path of ["sys/plain", "sys/open", "auth/token/lookup-self", "cubbyhole/a"])
    assert.equal(allows("GET", path, delegated), false, path);
  for (const path of ["kv/a", "unmounted/a"]) assert.equal(allows("GET", path, delegated), true, path);
});

test("a denial names a problem of the caller's policies, and otherwise only the log gets its reason", async () => {
  const { core, token, checkOf } = await aCaller();
  const { message, cause } = rejectionOf(checkOf("GET", "kv/a"));
  assert.deepEqual([message.includes("kv/a"), String(cause).includes("no read on kv/a")], [false, true]);
  const acl = Object.assign(Object.create(null), { allows: () => false, problem: "too many rules" });
  const principal = new Principal({ ...principalOf(core, token), acl });
  assert.match(rejectionOf({ ...checkOf("GET", "kv/a"), principal }).message, /denied: too many rules/);
  const recovery = checkOf("POST", "kv/a");
  assert.match(
    String(rejectionOf({ ...recovery, request: { ...recovery.request, recovery: {} } }).cause),
    /no recover on/,
  );
});

test("an optional token is checked if it is sent", async () => {
  const { ask } = await aCaller();
  assert.deepEqual((await ask("GET", "probe/optional")).data.policies, ["caller"]);
  assert.deepEqual((await ask("GET", "probe/optional", { token: null })).data.policies, []);
  assert.equal((await ask("GET", "probe/optional", { token: "hvs.unknown" })).status, 403);
});

test("a token in the body identifies the caller only where a path says so, and the header has none", async () => {
  const { core, ask } = await aCaller();
  const body = { name: core.rootToken };
  assert.deepEqual((await ask("POST", "probe/in-body", { body, token: null })).data.policies, ["root"]);
  assert.equal((await ask("POST", "probe/in-body", { body })).status, 403);
  assert.equal((await ask("POST", "probe/plain", { body, token: null })).status, 403);
});

test("in a snapshot, a path that is otherwise open needs a policy", async () => {
  const { core, ask } = await aCaller();
  const query = { read_snapshot_id: await core.loadSnapshot() };
  for (const path of ["probe/open", "probe/own"]) {
    assert.equal((await ask("GET", path)).status, 200, path);
    assert.equal((await ask("GET", path, { query })).status, 403, path);
  }
});

test("streams, requests to one node and snapshot reads cannot await a control group", async () => {
  const { core, ask } = await aCaller(ruleText("probe/*", "read update", CONTROL_GROUP));
  for (const path of ["stream", "upload", "local", "sealed"])
    assert.match((await ask("POST", `probe/${path}`)).errors.join(), /cannot await/, path);
  const query = { read_snapshot_id: await core.loadSnapshot() };
  assert.equal((await ask("GET", "probe/plain", { query })).status, 403);
});

test("an undeclared operation gets Vault's message for the kind of path", async () => {
  const { core } = await aCaller();
  const errorsAt = async (path: string) => (await core.request({ method: "PATCH", path })).errors.join();
  assert.equal(await errorsAt("sys/open"), "unsupported operation");
  assert.match(await errorsAt("sys/plain"), /^1 error occurred:\s+\* unsupported operation/);
  assert.equal(await errorsAt("sys/sealed"), "");
});

test("update allows a creation only where the path says so, and nothing but a creation", async () => {
  const { ask } = await aCaller(policyText({ "probe/*": "update" }));
  const responses = [
    await ask("POST", "probe/keys"),
    await ask("POST", "probe/new"),
    await ask("GET", "probe/keys"),
  ];
  assert.deepEqual(
    responses.map(({ status }) => status),
    [200, 403, 403],
  );
});

test("constraints compare a parameter as its field reads it, unless the path takes any parameter", async () => {
  const { ask } = await aCaller(ruleText("probe/*", "update", 'denied_parameters = { ttl = ["1h"] }'));
  const statusAt = async (path: string) => (await ask("POST", path, { body: { ttl: "60m" } })).status;
  assert.deepEqual([await statusAt("probe/typed"), await statusAt("probe/untyped")], [403, 200]);
});

test("a rule's page limit cuts a list, and a rule for the folder alone allows it", async () => {
  const { ask } = await aCaller(ruleText("probe/names/", "list", "pagination_limit = 1"));
  assert.deepEqual((await ask("LIST", "probe/names", { query: { limit: "max" } })).data.keys, ["a"]);
});

test("a rule for a mount's own path needs no second spelling", async () => {
  const { allows } = await aCaller(policyText({ "probe/*": "read" }));
  assert.equal(allows("GET", "probe/"), true);
});

test("an exemption from control groups covers only the operations that its path declares", async () => {
  const { allows } = await aCaller(ruleText("probe/*", "read delete", CONTROL_GROUP));
  assert.deepEqual([allows("GET", "probe/exempt"), allows("DELETE", "probe/exempt")], [true, false]);
});

test("a handler that does not page is not told the limit of a restricted list", async () => {
  const { ask } = await aCaller(ruleText("probe/parameters/", "list", "pagination_limit = 5"));
  const { data } = await ask("LIST", "probe/parameters", { query: { limit: "5", name: "a" } });
  assert.deepEqual([data.keys.includes("name"), data.keys.includes("limit")], [true, false]);
});
