import assert from "node:assert/strict";
import { test } from "node:test";
import { uiHeaderPaths } from "#core/configuration/ui-header-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const PATH = "sys/config/ui/headers";
const engine = {
  type: "system",
  kind: "secret",
  isBuiltIn: true,
  paths: uiHeaderPaths(),
  open: () => undefined,
} as const;

function withHeaders(): Promise<TestCore> {
  return aCore({ engines: [engine], mounts: [{ path: "sys/", type: "system" }] });
}

test("a header is set, read by any spelling of its name, and removed", async () => {
  const core = await withHeaders();
  assert.equal((await core.list(PATH)).status, 404);
  assert.equal((await core.post(`${PATH}/x-frame-options`, { values: ["DENY", "b"] })).status, 200);
  assert.deepEqual((await core.list(PATH)).data, { keys: ["X-Frame-Options"] });
  assert.deepEqual((await core.get(`${PATH}/X-FRAME-Options`)).data, { value: "DENY" });
  assert.equal((await core.delete(`${PATH}/X-Frame-Options`)).status, 204);
  assert.equal((await core.get(`${PATH}/X-Frame-Options`)).status, 404);
  assert.equal((await core.delete(`${PATH}/X-Frame-Options`)).status, 204);
});

test("X-Content-Type-Options may be set to what the page has anyway, as Terraform's manual does, and to nothing else", async () => {
  const core = await withHeaders();
  const path = `${PATH}/X-Content-Type-Options`;
  assert.equal((await core.post(path, { values: ["sniff"] })).status, 400);
  assert.equal((await core.post(path, { values: ["nosniff"] })).status, 200);
  assert.deepEqual((await core.get(path)).data, { value: "nosniff" });
});

for (const [what, name, values, says] of [
  ["no value", "X-A", [], /^header and values must be specified$/],
  ["a header of the API", "x-vault-token", ["a"], /^X-Vault headers cannot be set$/],
  ["what the page cannot do without", "Content-Type", ["text/plain"], /^header: \S+ cannot be changed/],
  ["rules for other sites", "access-control-allow-origin", ["*"], /^header: \S+ cannot be changed/],
  ["a value that ends the line", "X-A", ["a\r\nSet-Cookie: CANARY"], /^values: only printable/],
  ["a very long value", "X-A", ["a".repeat(9000)], /^values: .* at most 8192 characters$/],
] as const) {
  test(`${what} is rejected`, async () => {
    const core = await withHeaders();
    const response = await core.post(`${PATH}/${name}`, { values });
    assert.equal(response.status, 400);
    assert.match(response.errors[0] ?? "", says);
    assert.equal((await core.list(PATH)).status, 404);
  });
}
