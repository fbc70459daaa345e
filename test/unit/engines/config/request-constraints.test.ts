// A read that includes another path meets that path's rules with its own parameters and wrapping.
import assert from "node:assert/strict";
import { test } from "node:test";
import { configEngine } from "#engines/config/config-engine.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { aShop, CONFIG_MOUNT, release, tokenFor } from "./config-stage.ts";

async function aReader(path: string, constraint: string) {
  const reader = `path "config/*" { capabilities = ["read"] }
    path "config/${path}" {\n capabilities = ["read"]\n ${constraint}\n}`;
  const core = await aShop({
    engines: [configEngine, cubbyholeEngine],
    mounts: [CONFIG_MOUNT, { path: "cubbyhole/", type: "cubbyhole" }],
    policyTexts: { reader },
  });
  await release(core, "shop/dc1/application", { host: "dc1" });
  return { core, token: await tokenFor(core, "reader") };
}

for (const [constraint, query, wrapTtlSeconds, status] of [
  ['min_wrapping_ttl = "60s"', {}, 60, 200],
  ['min_wrapping_ttl = "60s"', {}, 59, 403],
  ['required_parameters = ["ip"]', { ip: "10.0.0.1" }, 60, 200],
  ['required_parameters = ["ip"]', {}, 60, 403],
  ['required_parameters = ["data_center"]', {}, 60, 200],
  ["allowed_parameters = { ip = [] }", { ip: "10.0.0.1" }, 60, 200],
  ["denied_parameters = { label = [] }", { label: "beta" }, 60, 403],
] as const)
  test(`data_center under ${constraint} returns ${status} for ${JSON.stringify(query)}`, async () => {
    const { core, token } = await aReader("data/shop/dc1/*", constraint);
    const path = "config/data/shop/prod/application";
    const read = { method: "GET", path, query: { ...query, data_center: "dc1" }, token } as const;
    assert.equal((await core.request({ ...read, wrapTtlSeconds })).status, status);
  });

test("the open API lists a namespace that requires wrapping only in a wrapped response", async () => {
  const namespaces = "apollo/openapi/v1/envs/DEV/apps/shop/clusters/dc1/namespaces";
  const { core, token } = await aReader(`${namespaces}/*`, 'min_wrapping_ttl = "60s"');
  const read = { method: "GET", path: `config/${namespaces}`, token } as const;
  assert.deepEqual((await core.request(read)).body, []);
  const { wrap_info } = (await core.request({ ...read, wrapTtlSeconds: 60 })).body;
  const { data } = await core.get("cubbyhole/response", wrap_info.token);
  assert.match(atob(data.response), /"namespaceName":"application"/);
});
