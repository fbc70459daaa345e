import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { locate } from "#core/mounts/namespaces/locate.ts";
import { leaseQuotaPaths } from "#core/quotas/lease-quota-paths.ts";
import { recountAllLeases } from "#core/quotas/mount-quotas.ts";
import { scopeFinder } from "#core/quotas/scope-finder.ts";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { overlapping } from "#test/core-harness/overlapping.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const QUOTAS = "sys/quotas/lease-count";

async function withQuotas(t: TestContext) {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, approleEngine, sshEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "identity/", type: "identity" },
      { path: "auth/approle/", type: "approle" },
      { path: "ssh/", type: "ssh" },
    ],
    namespaces: ["team/"],
  });
  const { cache, router, jobs, tokens, effectServices } = core.thread;
  paths.push(
    ...leasePaths([effectServices.leases, tokens.leases]),
    ...leaseQuotaPaths({
      findMount: scopeFinder({
        cache,
        locate: (path) => locate(cache, { path }),
        findMount: (...at) => router.findMount(...at),
      }),
      finished: (job) => jobs.finished(job, 20_000),
    }),
  );
  core.startLeaderTasks();
  t.after(() => core.stopLeaderTasks());
  for (const role of ["web", "batch-jobs"])
    await core.post(`auth/approle/role/${role}`, {
      role_id: role,
      bind_secret_id: false,
      token_bound_cidrs: "0.0.0.0/0",
    });
  await core.post("ssh/roles/otp", { key_type: "otp", default_user: "app", cidr_list: "10.0.0.0/8" });
  return {
    core,
    set: async (name: string, quota: object) =>
      assert.equal((await core.post(`${QUOTAS}/${name}`, { ...quota })).status, 204),
    count: async (name: string) => (await core.get(`${QUOTAS}/${name}`)).data.counter,
    logIn: (role = "web") => core.post("auth/approle/login", { role_id: role }, null),
    create: (body = {}, on: TestCore = core) => on.post("auth/token/create", { policies: ["app"], ...body }),
  };
}

const admitted = (responses: readonly { status: number }[]) =>
  responses.filter(({ status }) => status === 200).length;
const times = <T>(count: number, one: (at: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, at) => one(at)));

test("a quota is shown as it was written", async (t) => {
  const { core, set } = await withQuotas(t);
  await set("web", { path: "auth/approle", role: "web", max_leases: 3 });
  assert.deepEqual((await core.get(`${QUOTAS}/web`)).data, {
    ...{ type: "lease-count", name: "web", path: "auth/approle/", role: "web" },
    ...{ inheritable: false, max_leases: 3, counter: 0 },
  });
});

for (const max of [1, 5, 30])
  test(`concurrent requests on two threads get exactly ${max} tokens`, async (t) => {
    const { core, set, count, create } = await withQuotas(t);
    await set("all", { max_leases: max });
    const threads = [core, core.anotherThread()];
    const responses = await times(50, (at) => create({}, threads[at % 2]));
    const statuses = new Set(responses.map(({ status }) => status));
    assert.deepEqual([admitted(responses), await count("all"), statuses], [max, max, new Set([200, 429])]);
  });

test("a full quota responds with Vault's error", async (t) => {
  const { set, logIn } = await withQuotas(t);
  await set("logins", { path: "auth/approle", max_leases: 1 });
  await logIn();
  assert.match(
    (await logIn()).errors.join(),
    /request path "auth\/approle\/login": lease count quota exceeded/,
  );
});

test("a new quota counts existing tokens and leases", async (t) => {
  const { core, set, count, create } = await withQuotas(t);
  await times(520, () => create());
  await core.post("ssh/creds/otp", { ip: "10.0.0.1" });
  await set("all", { max_leases: 10 });
  assert.deepEqual([await count("all"), (await create()).status], [521, 429]);
});

test("a lease counts only toward its most specific quota, also after the quotas change", async (t) => {
  const { core, set, count, logIn } = await withQuotas(t);
  await set("all", { max_leases: 10 });
  for (const role of ["web", "web", "batch-jobs"]) await logIn(role);
  await set("web", { path: "auth/approle", role: "web", max_leases: 2 });
  assert.deepEqual([await count("all"), await count("web"), (await logIn()).status], [1, 2, 429]);
  await core.delete(`${QUOTAS}/web`);
  assert.equal(await count("all"), 3);
});

test("a write of only max_leases keeps the scope", async (t) => {
  const { core, set } = await withQuotas(t);
  await set("web", { path: "auth/approle", role: "web", max_leases: 3 });
  await set("web", { max_leases: 4 });
  const { path, role, max_leases } = (await core.get(`${QUOTAS}/web`)).data;
  assert.deepEqual([path, role, max_leases], ["auth/approle/", "web", 4]);
});

for (const [scope, change, expected] of [
  [{ path: "team/" }, { inheritable: true }, ["team/", "", true]],
  [{ path: "team/", inheritable: true }, { role: "" }, ["team/", "", true]],
  [{ path: "auth/approle", role: "web" }, { role: "" }, ["auth/approle/", "", false]],
  [{ path: "auth/approle", role: "web" }, { role: "api" }, ["auth/approle/", "api", false]],
  [{ path: "ssh/creds/*" }, { inheritable: false }, ["ssh/creds/*", "", false]],
] as const)
  test(`a write of ${JSON.stringify(change)} keeps the path ${scope.path}`, async (t) => {
    const { core, set } = await withQuotas(t);
    await set("one", { ...scope, max_leases: 3 });
    await set("one", { ...change, max_leases: 3 });
    const { path, role, inheritable } = (await core.get(`${QUOTAS}/one`)).data;
    assert.deepEqual([path, role, inheritable], expected);
  });

test("an empty path makes a quota global", async (t) => {
  const { core, set } = await withQuotas(t);
  await set("web", { path: "auth/approle", role: "web", max_leases: 3 });
  await set("web", { path: "", max_leases: 4 });
  const { path, role } = (await core.get(`${QUOTAS}/web`)).data;
  assert.deepEqual([path, role], ["", ""]);
});

test("a token counts under the path of its role, without the role's path_suffix", async (t) => {
  const { core, set } = await withQuotas(t);
  await core.post("auth/token/roles/ci", { path_suffix: "rev1", allowed_policies: "app" });
  await set("ci", { path: "auth/token/create/ci", max_leases: 1 });
  assert.equal(admitted(await times(3, () => core.post("auth/token/create/ci", {}))), 1);
});

test("a list of leases continues after a given one, as pagination_limit requires", async (t) => {
  const { core } = await withQuotas(t);
  await times(3, () => core.post("ssh/creds/otp", { ip: "10.0.0.1" }));
  const path = "sys/leases/lookup/ssh/creds/otp/";
  const { keys } = (await core.request({ method: "LIST", path })).data;
  const { data } = await core.request({ method: "LIST", path, query: { after: keys[1] } });
  assert.deepEqual(data.keys, [keys[2]]);
});

test("a namespace's quota counts only its own tokens", async (t) => {
  const { core, set, count, create } = await withQuotas(t);
  await set("team", { path: "team/", max_leases: 5 });
  await create();
  await core.post("team/auth/token/create", { policies: ["app"] });
  assert.equal(await count("team"), 1);
});

test("revoking a lease makes room", async (t) => {
  const { core, set } = await withQuotas(t);
  await set("otp", { path: "ssh/creds/*", max_leases: 1 });
  const issue = () => core.post("ssh/creds/otp", { ip: "10.0.0.1" });
  const { lease_id } = (await issue()).body;
  assert.equal((await issue()).status, 429);
  await core.post("sys/leases/revoke", { lease_id });
  assert.equal((await issue()).status, 200);
});

test("expiry makes room", async (t) => {
  const { core, set, count, create } = await withQuotas(t);
  await set("all", { max_leases: 20 });
  await times(20, () => create({ ttl: 60 }));
  core.clock.advanceSeconds(61);
  await core.until(() => core.store.allKeys("expiry/").length === 0, "the tokens are removed");
  assert.deepEqual([await count("all"), admitted(await times(21, () => create()))], [0, 20]);
});

test("a full quota admits root tokens, and rejects batch tokens without counting them", async (t) => {
  const { set, count, create } = await withQuotas(t);
  await set("all", { max_leases: 1 });
  const responses = [await create({ type: "batch" }), await create(), await create({ type: "batch" })];
  responses.push(await create({ policies: ["root"], ttl: "1h" }));
  assert.deepEqual([responses.map(({ status }) => status), await count("all")], [[200, 200, 429, 200], 1]);
});

test("the count equals the tokens after concurrent creations, revocations and recounts", async (t) => {
  const { core, set, count, create } = await withQuotas(t);
  const random = new SeededRandom(69);
  const tokens: string[] = [];
  await set("all", { max_leases: 25 });
  const steps = [
    ...Array.from(
      { length: 6 },
      () => async () => tokens.push(...[(await create()).auth?.client_token ?? []].flat()),
    ),
    ...Array.from({ length: 3 }, () => () => core.post("auth/token/revoke", { token: tokens.pop() })),
    () => set("all", { max_leases: 15 + random.below(20) }),
    () => core.thread.transactor.run(recountAllLeases),
  ];
  for (let round = 0; round < 30; round++)
    await times<unknown>(10, () => steps[random.below(steps.length)]?.() as Promise<unknown>);
  await set("all", { max_leases: 25 });
  assert.equal(await count("all"), tokens.length);
});

test("deleting the last quota leaves no record", async (t) => {
  const { core, set, create } = await withQuotas(t);
  await set("all", { max_leases: 5 });
  await create();
  await core.delete(`${QUOTAS}/all`);
  await core.until(() => core.store.allKeys("job/").length === 0, "the recount is done");
  assert.deepEqual(
    core.store.allKeys().filter((key) => key.includes("quota")),
    [],
  );
});

for (const change of ["move", "remove"] as const)
  test(`a quota is rejected during a ${change} of its mount`, async (t) => {
    const { core } = await withQuotas(t);
    await core.node.turns.during(core.stopLeaderTasks());
    const { mounts, transactor } = core.thread;
    const [, written] = await overlapping(
      core,
      () =>
        transactor.run(async (transaction) => {
          const entry = mounts.forChange(transaction, ROOT_NAMESPACE, "ssh/");
          assert.ok(entry);
          await mounts[change](transaction, ROOT_NAMESPACE, entry, "moved/");
        }),
      () => core.post(`${QUOTAS}/ssh`, { path: "ssh/", max_leases: 1 }),
    );
    assert.match(written.errors.join(), /invalid mount path/);
  });

test("a quota whose path differs from another only in case is rejected", async (t) => {
  const { core, set } = await withQuotas(t);
  await set("lower", { path: "ssh/creds/otp", max_leases: 100 });
  const { errors } = await core.post(`${QUOTAS}/upper`, { path: "ssh/creds/OTP", max_leases: 1 });
  assert.match(errors.join(), /exists under the name "lower"/);
});

for (const path of ["ssh/+/otp", "ssh/creds/+", "ssh/*/otp"])
  test(`a quota on ${path} is rejected, because its wildcard would match nothing`, async (t) => {
    const { core } = await withQuotas(t);
    const { errors } = await core.post(`${QUOTAS}/wild`, { path, max_leases: 1 });
    assert.match(errors.join(), /path: the only supported wildcard is a final \*/);
  });
