// Self-service paths need no rule, but the constraints of a matching rule apply.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aCompany, type Company } from "../identity/stage/delegating-company.ts";

const OWN = "identity/access/own";
const rule = (path: string, constraint: string, capability = "update"): string =>
  `path "${path}" {\n capabilities = ["${capability}"]\n ${constraint}\n}\n`;
const READ_ONLY = 'allowed_parameters = { capabilities = ["read"], "*" = [] }';

/** The statuses of a request for `delete` and of one for `read`. */
async function statusesOf({ core }: Company, token: string, path = OWN): Promise<number[]> {
  const statusOf = async (capabilities: string) =>
    (await core.post(path, { paths: "notes", capabilities }, token)).status;
  return [await statusOf("read,delete"), await statusOf("read")];
}

for (const [constraint, rejected, accepted] of [
  ['allowed_parameters = { ttl = ["1h"], "*" = [] }', { ttl: "700h" }, { ttl: 3600 }],
  ['denied_parameters = { capabilities = ["delete"] }', { capabilities: "read,delete" }, {}],
  ['required_parameters = ["reason"]', {}, { reason: "month end" }],
] as const)
  test(`an access request must satisfy ${constraint}`, async () => {
    const { core, dora, setPolicy } = await aCompany();
    await setPolicy("uses", rule(OWN, constraint));
    const statusOf = async (body: object) => (await core.post(OWN, { paths: "notes", ...body }, dora)).status;
    assert.deepEqual([await statusOf(rejected), await statusOf(accepted)], [403, 200]);
  });

test("constraints apply even if the rule lacks the capability", async () => {
  const company = await aCompany();
  await company.setPolicy("uses", rule(`${OWN}*`, READ_ONLY, "create"));
  assert.deepEqual(await statusesOf(company, company.dora), [403, 200]);
});

test("constraints apply in a child namespace", async () => {
  const company = await aCompany();
  await company.setPolicy("uses", rule(`team/${OWN}`, READ_ONLY));
  assert.deepEqual(await statusesOf(company, company.dora, `team/${OWN}`), [403, 200]);
});

test("constraints apply while a grant is in force", async () => {
  const company = await aCompany();
  await company.grant(company.core.rootToken);
  await company.setPolicy("uses", rule(OWN, READ_ONLY));
  assert.deepEqual(await statusesOf(company, company.dora), [403, 200]);
});

test("limit_identity_policies does not drop the constraints of the entity's policies", async () => {
  const company = await aCompany();
  const parent = await company.user("lee", "gives");
  await company.setPolicy("modest", rule(OWN, READ_ONLY));
  await company.core.post(`identity/entity/id/${await company.entityOf(parent)}`, { policies: "modest" });
  const token = await company.child({ policies: ["default"], limit_identity_policies: true }, parent);
  assert.deepEqual(await statusesOf(company, token), [403, 200]);
});
