// A user's child token in a namespace below has no entity, but still depends on that user.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aCompany, done } from "./stage/delegating-company.ts";

async function withChild(type = "service") {
  const company = await aCompany();
  const { core } = company;
  await company.setPolicy("team", 'path "team/*" { capabilities = ["create", "read", "update", "sudo"] }');
  await done(core.post("team/secret/finance/key", { key: "a-credential-of-sufficient-length" }));
  const ann = await company.user("ann", "team");
  const made = await done(core.post("team/auth/token/create", { policies: ["finance", "gives"], type }, ann));
  return { core, child: made.auth.client_token, entity: `identity/entity/id/${await company.entityOf(ann)}` };
}

for (const type of ["service", "batch"]) {
  test(`a ${type} token stops while its parent's entity is disabled`, async () => {
    const { core, child, entity } = await withChild(type);
    const statuses = [];
    for (const disabled of [false, true, false]) {
      await done(core.post(entity, { disabled }));
      statuses.push((await core.get("team/secret/finance/key", child)).status);
    }
    assert.deepEqual(statuses, [200, 403, 200]);
  });

  test(`a ${type} token's delegations stop when its parent's user is deleted`, async () => {
    const { core, child } = await withChild(type);
    await done(
      core.post(
        "team/broker/services/pay",
        { hosts: "pay.example.com", source: "secret/finance/key" },
        child,
      ),
    );
    const token = (await done(core.post("team/auth/token/create", { policies: ["uses"] }))).auth.client_token;
    const use = { token, address: "127.0.0.1", host: "pay.example.com", method: "GET", path: "/" };
    await done(core.post("team/broker/proxy/fetch/pay", use));
    await done(core.delete("auth/staff/users/ann"));
    assert.equal((await core.post("team/broker/proxy/fetch/pay", use)).status, 403);
  });
}
