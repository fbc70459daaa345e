// The ID of a merged entity names its successor, so parameter constraints must allow both.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { aCompany, done } from "./stage/delegating-company.ts";

const TOTP = "identity/mfa/method/totp";

/** The status of a wrapped request for the entity OLD, which was merged into NEW. */
async function statusOf(action: string, constraint: string): Promise<number> {
  const mounts = [{ path: "cubbyhole/", type: "cubbyhole" }];
  const { core, setPolicy, child } = await aCompany({ engines: [cubbyholeEngine], mounts });
  const entity = async (name: string) => (await done(core.post("identity/entity", { name }))).data.id;
  const [old, current] = [await entity("old"), await entity("new")];
  await done(core.post("identity/entity/merge", { to_entity_id: current, from_entity_ids: [old] }));
  const { method_id } = (await done(core.post(TOTP, { issuer: "Coffer", qr_size: 0 }))).data;
  const withIds = constraint.replace("OLD", old).replace("NEW", current);
  await setPolicy("writer", `path "${TOTP}/*" {\n capabilities = ["update"]\n ${withIds}\n}`);
  const token = await child({ policies: ["writer"] });
  const request = { method: "POST", path: `${TOTP}/${action}`, token, wrapTtlSeconds: 60 } as const;
  return (await core.request({ ...request, body: { method_id, entity_id: old } })).status;
}

for (const [action, constraint, status] of [
  ["admin-generate", 'denied_parameters = { entity_id = ["NEW"] }', 403],
  ["admin-destroy", 'denied_parameters = { entity_id = ["NEW"] }', 403],
  ["admin-generate", 'allowed_parameters = { entity_id = ["OLD"], method_id = [] }', 403],
  ["admin-generate", 'allowed_parameters = { entity_id = ["OLD", "NEW"], method_id = [] }', 200],
  ["admin-generate", 'min_wrapping_ttl = "60s"', 200],
] as const)
  test(`${action} with a merged ID under ${constraint} returns ${status}`, async () => {
    assert.equal(await statusOf(action, constraint), status);
  });

for (const [capabilities, status] of [
  ['["update"]', 403],
  ['["update", "sudo"]', 204],
] as const)
  test(`a merge with ${capabilities} returns ${status}`, async () => {
    const { core, setPolicy, child } = await aCompany();
    const entity = async (name: string) => (await done(core.post("identity/entity", { name }))).data.id;
    const merge = { to_entity_id: await entity("new"), from_entity_ids: [await entity("old")] };
    await setPolicy("merger", `path "identity/*" { capabilities = ${capabilities} }`);
    const token = await child({ policies: ["merger"] });
    assert.equal((await core.post("identity/entity/merge", merge, token)).status, status);
  });
