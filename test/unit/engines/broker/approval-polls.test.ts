import assert from "node:assert/strict";
import { test } from "node:test";
import { aBroker, done, KEY } from "./broker-stage.ts";

async function aWaitingRequest() {
  const { core, proxy, token } = await aBroker();
  await done(core.post("broker/services/github", { approve: "/user" }));
  const program = { token: await token("program", { num_uses: 3 }), address: "127.0.0.1" };
  const { digest } = (await done(core.post("broker/proxy/session", program, proxy))).data.services.github;
  const use = { ...program, host: "api.github.com", method: "GET", path: "/user" };
  const fetch = () => core.post("broker/proxy/fetch/github", use, proxy);
  const [id] = /[\da-f]{32}/.exec(String((await fetch()).errors)) ?? assert.fail();
  const isPending = async (other = {}) =>
    (await done(core.post(`broker/proxy/approval/${id}`, { ...program, digest, ...other }, proxy))).data
      .is_pending;
  return { core, token, id, fetch, isPending };
}

test("polling until the decision consumes no token use", async () => {
  const { core, id, fetch, isPending } = await aWaitingRequest();
  for (let poll = 0; poll < 5; poll++) assert.equal(await isPending(), true);
  await done(core.post(`broker/approvals/${id}`, { decision: "allow" }));
  assert.equal(await isPending(), false);
  assert.equal((await fetch()).data.credential, KEY);
});

test("a change of the service stops the wait", async () => {
  const { core, isPending } = await aWaitingRequest();
  await done(core.post("broker/services/github", { methods: "POST" }));
  assert.equal(await isPending(), false);
});

test("another application's token does not see the approval", async () => {
  const { token, isPending } = await aWaitingRequest();
  assert.equal(await isPending({ token: await token("program") }), false);
});

for (const approve of ["POST /refund|cancel", "/refunds?", "/orders/+/refund", "/orders/$ID/refund"])
  test(`the approve rule ${approve} is rejected`, async () => {
    const { core } = await aBroker();
    const { errors } = await core.post("broker/services/github", { approve });
    assert.match(errors.join(), /one rule for each path/);
  });
