// A specific rule below a wildcard holds for every request that reaches the same leases.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AccountServer } from "#test/effects/account-server.ts";
import { accountsEngine } from "#test/effects/accounts-engine.ts";
import { leasingCore } from "#test/effects/leasing-core.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { childOf } from "../tokens/stage/child-of.ts";
import { leaseCore } from "./lease-core.ts";

async function withRules(rules: Readonly<Record<string, string>>) {
  const { core, login } = await leaseCore({ default: "", narrow: policyText(rules) });
  for (const name of ["ada", "ben"]) await login("staff", name);
  return { core, token: await childOf(core, { policies: ["narrow"] }) };
}

test("another spelling of a prefix needs sudo on the stored one", async () => {
  const prefix = "sys/leases/revoke-prefix";
  const { core, token } = await withRules({
    [`${prefix}/*`]: "update sudo",
    [`${prefix}/auth/staff/login/ada`]: "update",
  });
  const revoke = async (name: string) =>
    (await core.post(`${prefix}/auth/staff/login/${name}`, { sync: false }, token)).status;
  assert.equal(await revoke("ADA"), 403);
  assert.notEqual(await revoke("BEN"), 403);
});

test("a scan omits the details of leases under a denied path", async () => {
  const narrow = policyText({
    "sys/leases/lookup/*": "scan sudo",
    "sys/leases/lookup/app/creds/hidden/*": "deny",
  });
  const { core } = await leasingCore({
    engines: [accountsEngine({ connect: () => new AccountServer() })],
    mounts: [{ path: "app/", type: "accounts" }],
    policyTexts: { default: "", narrow },
  });
  for (const role of ["hidden", "open"]) await core.get(`app/creds/${role}`);
  const token = await childOf(core, { policies: ["narrow"] });
  const { data } = await core.request({ method: "SCAN", path: "sys/leases/lookup/app/creds/", token });
  assert.deepEqual(
    Object.keys(data.key_info).map((name) => name.split("/")[0]),
    ["open"],
  );
});
