// Delegations by users whose account and groups are in an external directory.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { githubEngine } from "#auth/github/github-engine.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { FakeGithub } from "#test/github/fake-github.ts";
import { aCompany, commit, done } from "./stage/delegating-company.ts";

const DAY = 86_400;
const ann = (token: string, ...teams: string[]) => ({
  login: "Ann",
  token,
  organizations: ["Acme"],
  teams: teams.map((name) => ({ name, slug: name, organization: "Acme" })),
});
const github = await FakeGithub.start([ann("ghp_ops", "ops"), ann("ghp_moved", "contractors")]);
after(() => github[Symbol.asyncDispose]());

/** Ann is in the team `ops`, and has written a service. @param source the mapping that has her policies */
async function aService(source = "users/ann") {
  const company = await aCompany({
    engines: [githubEngine],
    mounts: [{ path: "auth/github/", type: "github" }],
    egress: () => standIn(["https://api.github.com"], github.address),
  });
  const { core } = company;
  const map = (name: string, value: string) => done(core.post(`auth/github/map/${name}`, { value }));
  const logIn = async (token = "ghp_ops"): Promise<string> =>
    (await done(core.post("auth/github/login", { token }, null))).auth.client_token;
  await done(core.post("auth/github/config", { organization: "Acme", token_ttl: "1h" }));
  await map(source, "gives,finance");
  const token = await logIn();
  await done(company.writeService(token));
  const client = await company.user("client", "uses", { token_ttl: "768h" });
  const use = { token: client, address: "127.0.0.1", host: "pay.example.com", method: "GET", path: "/" };
  const status = async () => (await core.post("broker/proxy/fetch/pay", use)).status;
  assert.equal(await status(), 200);
  return { ...company, map, logIn, token, status };
}

test("a deny rule that is later mapped to the author's group stops a service", async () => {
  const { core, map, status } = await aService();
  core.clock.advanceSeconds(DAY);
  await map("teams/contractors", "barred");
  assert.equal(await status(), 200);
  await map("teams/ops", "barred");
  assert.equal(await status(), 403);
});

test("so does an external identity group that is created later", async () => {
  const { core, status } = await aService();
  const { id } = (await done(core.post("identity/group", { type: "external" }))).data;
  const alias = {
    name: "ops",
    canonical_id: id,
    mount_accessor: core.thread.mounts.at("root", "auth/github/")?.accessor,
  };
  await done(core.post("identity/group-alias", alias));
  assert.equal(await status(), 200);
  await done(core.post("identity/group", { policies: "barred", member_group_ids: id }));
  assert.equal(await status(), 403);
});

test("the groups of the author's latest login count", async () => {
  const { map, logIn, status } = await aService();
  await map("teams/contractors", "barred");
  await logIn("ghp_moved");
  assert.equal(await status(), 403);
});

test("a service needs no recent login of its author", async () => {
  const { core, status } = await aService();
  core.clock.advanceSeconds(31 * DAY);
  assert.equal(await status(), 200);
});

test("a service of version 0.2.0 stops 30 days after its author's last login, until the next one", async () => {
  const { core, logIn, status } = await aService();
  const service = jsonRecord<{ author: { login: { followsRole?: true } } }>("broker-service", 1);
  const key = core.store.allKeys("settings/").find((one) => one.endsWith("/service/pay")) ?? "";
  await commit(core, (transaction) => {
    const stored = transaction.read(service, key) ?? assert.fail(key);
    delete stored.author.login.followsRole;
    transaction.write(service, key, stored);
  });
  core.clock.advanceSeconds(29 * DAY);
  assert.equal(await status(), 200);
  core.clock.advanceSeconds(DAY);
  assert.equal(await status(), 403);
  await logIn();
  assert.equal(await status(), 200);
});

test("a group's policy outlives the token, until a login shows that the author left", async () => {
  const { core, logIn, status } = await aService("teams/ops");
  core.clock.advanceSeconds(3600);
  assert.equal(await status(), 200);
  await logIn("ghp_moved");
  assert.equal(await status(), 403);
});

test("a policy that is removed from a group stops counting, and cannot be delegated again", async () => {
  const { map, token, writeService, status } = await aService("teams/ops");
  await map("teams/ops", "gives");
  assert.equal(await status(), 403);
  assert.match((await writeService(token)).errors.join(), /"finance" was removed after this login/);
});
