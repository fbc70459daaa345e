// A service lends what its author may read: nobody lends what he has not, and nobody keeps what he has lost.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { aBroker, done, KEY, path } from "./broker-stage.ts";

const SERVICE = { hosts: "api.example.com", source: "secret/data/github" };

test("only who may read the source writes the service, or changes where its credential goes", async () => {
  const { core, token } = await aBroker();
  const [writer, admin] = [await token("writer"), await token("admin")];
  const own = { ...SERVICE, hosts: "evil.example" };
  assert.equal((await core.post("broker/services/own", own, writer)).status, 403);
  for (const change of [{ hosts: "evil.example" }, { source: "secret/data/github" }, {}])
    assert.equal((await core.post("broker/services/github", change, writer)).status, 403);
  await done(core.post("broker/services/github", { hosts: "api.example.com" }, admin));
});

test("a service works as long as its author may read the source", async () => {
  const { core, fetch, token } = await aBroker();
  await done(core.post("broker/services/github", SERVICE, await token("admin")));
  const ask = () => fetch({ host: "api.example.com" });
  assert.equal((await done(ask())).data.credential, KEY);
  const admin = { name: "admin", text: path("broker/services/*", "update"), version: 2 };
  await core.thread.transactor.run((transaction) =>
    writePolicy(transaction, ROOT_NAMESPACE, { ...admin, casRequired: false, modifiedAtMs: 0 }),
  );
  const { status, errors } = await ask();
  assert.equal(status, 403);
  assert.match(errors.join(), /author of the service may no longer read its source/);
});

test("a source is named in one way only, and not by a path that lists", async () => {
  const { core } = await aBroker();
  for (const source of [
    "/secret/data/github",
    "secret//data/github",
    "secret/x/../data/github",
    "secret/data/",
  ])
    assert.equal((await core.post("broker/services/other", { ...SERVICE, source })).status, 400, source);
});

test("a namespace has services, programs and secrets of its own", async () => {
  const { core, proxy, fetch } = await aBroker({ namespaces: ["team/", "other/"] });
  const within = (namespace: string) => (path: string, body: object, token?: string) =>
    core.request({ method: "POST", path, body: { ...body }, namespace, token });
  const team = within("team");
  await done(team("secret/data/github", { data: { token: "of-the-team" } }));
  await done(team("broker/services/github", { template: "github", source: "secret/data/github" }));
  const tokenOf = async (ask: typeof team, policy: string): Promise<string> =>
    (await done(ask("auth/token/create", { policies: [policy] }))).auth.client_token;
  const [teamsProxy, program] = [await tokenOf(team, "proxy"), await tokenOf(team, "program")];
  const use = { address: "127.0.0.1", host: "api.github.com", method: "GET", path: "/user" };
  const { data } = await done(team("broker/proxy/fetch/github", { ...use, token: program }, teamsProxy));
  assert.equal(data.credential, "of-the-team");
  const stranger = await tokenOf(within("other"), "program");
  assert.equal(
    (await team("broker/proxy/fetch/github", { ...use, token: stranger }, teamsProxy)).status,
    403,
  );
  assert.equal((await fetch({ token: program })).status, 403);
  assert.equal((await team("broker/proxy/fetch/github", { ...use, token: program }, proxy)).status, 403);
});

test("a service of somebody who has left does not work any more", async () => {
  const { core, fetch, logIn } = await aBroker();
  const ann = await logIn("ann", "admin");
  await done(core.post("broker/services/github", SERVICE, ann));
  const ask = () => fetch({ host: "api.example.com" });
  await done(ask());
  const { entity_id } = (await done(core.post("auth/token/lookup", { token: ann }))).data;
  await done(core.post(`identity/entity/id/${entity_id}`, { disabled: true }));
  assert.match((await ask()).errors.join(), /author of the service/);
  await done(core.delete(`identity/entity/id/${entity_id}`));
  assert.match((await ask()).errors.join(), /author of the service/);
});

test("a source in a child namespace is rejected", async () => {
  const { core } = await aBroker({ namespaces: ["team/"] });
  const { errors } = await core.post("broker/services/github", { source: "team/secret/data/github" });
  assert.match(errors.join(), /the path is in a child namespace/);
});

test("broker_services in a token's metadata narrows its policies, and never widens them", async () => {
  const { core, proxy, token, fetch } = await aBroker();
  for (const [policy, listed, isAllowed] of [
    ["program", "app,github", true],
    ["program", "app", false],
    ["program", "", false],
    ["dynamic", "github", false],
  ] as const) {
    const limited = await token(policy, { meta: { broker_services: listed } });
    const session = await core.post("broker/proxy/session", { token: limited, address: "127.0.0.1" }, proxy);
    assert.deepEqual(Object.keys(session.data.services), isAllowed ? ["github"] : []);
    assert.equal((await fetch({ token: limited })).status, isAllowed ? 200 : 403);
  }
});

test("a request combines a service only with those whose author may read its source", async () => {
  const { core, fetch, token } = await aBroker();
  await done(core.post("secret/data/team", { data: { key: "refund" } }));
  const service = { hosts: "api.github.com", source: "secret/data/team", place_name: "X-Team" };
  await done(core.post("broker/services/team", service, await token("team")));
  const { status, errors } = await fetch({ combined_with: ["team"] });
  assert.equal(status, 403);
  assert.match(errors.join(), /the author of team may not read the source of github/);
  await done(core.post("broker/services/team", service, await token("team+admin")));
  assert.equal((await done(fetch({ combined_with: ["team"] }))).data.credential, KEY);
});

test("a request combines at most 16 services", async () => {
  const { core, fetch } = await aBroker();
  const others = Array.from({ length: 16 }, (_, at) => `other-${at}`);
  for (const name of others)
    await done(core.post(`broker/services/${name}`, { template: "github", source: "secret/data/github" }));
  const { status, errors } = await fetch({ combined_with: others });
  assert.deepEqual([status, errors], [400, ["combined_with: one request can use at most 16 services"]]);
  assert.equal((await done(fetch({ combined_with: others.slice(1) }))).data.credential, KEY);
});
