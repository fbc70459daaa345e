// Who may request and approve access, and in which namespace.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aCompany, type Company, done, SECRET } from "./stage/delegating-company.ts";

test("a deny rule for access requests holds while a grant is in force", async () => {
  const { core, dora, grant, setPolicy } = await aCompany();
  await grant(core.rootToken);
  await setPolicy("uses", 'path "identity/access/own*" { capabilities = ["deny"] }');
  assert.equal((await core.post("identity/access/own", { paths: "more" }, dora)).status, 403);
});

test("a grant in force stays listed and revocable after many later requests", async () => {
  const { core, dora, ask, decide } = await aCompany();
  const id = await ask();
  await done(decide(core.rootToken, id));
  for (let at = 0; at < 35; at++) await decide(core.rootToken, await ask({ paths: `other/${at}` }), "deny");
  assert.ok((await core.list("identity/access/request")).data.keys.includes(id));
  await done(decide(core.rootToken, id, "deny"));
  assert.equal((await core.get(SECRET, dora)).status, 403);
});

test("a decision in one namespace does not affect a grant of another", async () => {
  const { core, dora, ask, grant } = await aCompany();
  const first = await ask();
  const works = await grant(core.rootToken);
  const { id } = (await done(core.post("team/identity/access/own", { paths: "notes" }, dora))).data;
  assert.notEqual(id, first);
  await done(core.post(`team/identity/access/request/${id}`, { decision: "deny" }));
  assert.equal(await works(), true);
});

test("a token cannot request access outside its namespace", async () => {
  const { core } = await aCompany();
  await core.post("team/auth/staff/users/tim", { password: "correct-horse" });
  const { auth } = await core.post("team/auth/staff/login/tim", { password: "correct-horse" }, null);
  const statusIn = async (namespace: string) =>
    (await core.post(`${namespace}identity/access/own`, { paths: SECRET }, auth.client_token)).status;
  assert.deepEqual([await statusIn("team/"), await statusIn(""), await statusIn("other/")], [200, 403, 403]);
});

const DERIVED: Readonly<Record<string, (company: Company, token: string) => Promise<string>>> = {
  "an orphan": ({ orphan }, token) => orphan({}, token),
  "a batch orphan": ({ orphan }, token) => orphan({ type: "batch" }, token),
  "a child of an orphan": async ({ orphan, child }, token) => child({}, await orphan({}, token)),
  "the last of 20 orphans": async ({ orphan }, first) => {
    let token = first;
    for (let at = 0; at < 20; at++) token = await orphan({}, token);
    return token;
  },
  "a token whose orphaned parent was revoked alone": async ({ core, orphan, child }, token) => {
    const parent = await orphan({}, token);
    const left = await child({}, parent);
    core.thread.runner.start();
    await done(core.post("auth/token/revoke-orphan", { token: parent }));
    await core.node.turns.during(core.thread.runner.stop());
    return left;
  },
};

for (const [what, derive] of Object.entries(DERIVED)) {
  test(`users cannot approve their own request with ${what}`, async () => {
    const company = await aCompany();
    const paul = await company.user("paul", "gives,finance");
    const { errors } = await company.decide(await derive(company, paul), await company.ask({}, paul));
    assert.match(errors.join(), /users cannot decide their own requests/);
  });
}

test("an orphan of another user can approve a request", async () => {
  const { user, orphan, grant } = await aCompany();
  const works = await grant(await orphan({}, await user("paul", "gives,finance")));
  assert.equal(await works(), true);
});
