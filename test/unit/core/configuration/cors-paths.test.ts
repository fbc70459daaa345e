import assert from "node:assert/strict";
import { test } from "node:test";
import { CORS_KEY, corsRecord } from "#core/configuration/cors.ts";
import { corsPaths } from "#core/configuration/cors-paths.ts";
import { CurrentSetting } from "#core/configuration/current-setting.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const PATH = "sys/config/cors";
const ORIGIN = "https://ui.example.com:8443";
const engine = {
  type: "system",
  kind: "secret",
  isBuiltIn: true,
  paths: corsPaths(),
  open: () => undefined,
} as const;

function withCors(): Promise<TestCore> {
  return aCore({ engines: [engine], mounts: [{ path: "sys/", type: "system" }] });
}

test("CORS is off, then as it was written, then off again; the standard headers stand first and once", async () => {
  const core = await withCors();
  assert.deepEqual((await core.get(PATH)).data, { enabled: false });
  const parameters = {
    allowed_origins: `${ORIGIN}, http://[::1]`,
    allowed_headers: ["X-Mine", "x-vault-token"],
  };
  assert.equal((await core.post(PATH, parameters)).status, 204);
  const { data } = await core.get(PATH);
  assert.deepEqual([data.enabled, data.allowed_origins], [true, [ORIGIN, "http://[::1]"]]);
  assert.deepEqual(data.allowed_headers.slice(-2), ["X-Vault-Token", "X-Mine"]);
  assert.equal((await core.post(PATH, { allowed_origins: data.allowed_origins })).status, 204);
  assert.equal((await core.post(PATH, data)).status, 204, "an answer is written back");
  const disabling = [{ enable: false }, { enabled: false }].map((body) => () => core.post(PATH, body));
  for (const off of [() => core.delete(PATH), ...disabling]) {
    assert.equal((await core.post(PATH, { allowed_origins: ORIGIN })).status, 204);
    assert.equal((await off()).status, 204);
    assert.deepEqual((await core.get(PATH)).data, { enabled: false });
    assert.equal((await off()).status, 204);
  }
});

const MANY = Array.from({ length: 101 }, (_, at) => `http://h${at}`);
for (const [what, body, says] of [
  ["no origin", {}, /^allowed_origins: at least one origin must be provided$/],
  ["every origin beside one", { allowed_origins: ["*", ORIGIN] }, /'\*' must be the only value$/],
  [
    "a host without a scheme",
    { allowed_origins: "CANARY.example" },
    /^allowed_origins: expected origins as browsers send them/,
  ],
  ["capital letters", { allowed_origins: "https://UI.example.com" }, /as browsers send them/],
  ["a standard port", { allowed_origins: "https://ui.example.com:443" }, /as browsers send them/],
  ["an origin with a path", { allowed_origins: `${ORIGIN}/` }, /as browsers send them/],
  ["too many origins", { allowed_origins: MANY }, /^allowed_origins: at most 100 entries/],
  ["a long origin", { allowed_origins: `http://${"h".repeat(300)}` }, /^allowed_origins: .* at most 300 /],
  ["no list", { allowed_origins: { a: 1 } }, /"allowed_origins": expected a list/],
  [
    "a header that ends the line",
    { allowed_headers: ["X-A\r\nCANARY: 1"] },
    /^allowed_headers: contains an invalid header name/,
  ],
  ["a long header", { allowed_headers: "x".repeat(129) }, /^allowed_headers: .* at most 128 /],
  ["too many headers", { allowed_headers: MANY }, /^allowed_headers: at most 100 entries/],
] as const) {
  test(`${what} is rejected with the field's name, and nothing changes`, async () => {
    const core = await withCors();
    const response = await core.post(PATH, {
      ...("allowed_headers" in body && { allowed_origins: ORIGIN }),
      ...body,
    });
    assert.equal(response.status, 400);
    assert.match(response.errors?.[0] ?? "", says);
    assert.doesNotMatch(JSON.stringify(response.errors), /CANARY/);
    assert.deepEqual((await core.get(PATH)).data, { enabled: false });
  });
}

test("stored settings are encrypted, reach every thread immediately, and survive a seal", async () => {
  const core = await withCors();
  const onThread = () => new CurrentSetting(core.anotherThread().thread, corsRecord, CORS_KEY);
  const cors = onThread();
  const origins = () => cors.value?.origins;
  assert.equal(origins(), undefined);
  await core.post(PATH, { allowed_origins: ORIGIN });
  assert.deepEqual(origins(), [ORIGIN]);
  assert.doesNotMatch(Buffer.from(core.store.get(CORS_KEY)?.value ?? []).toString("latin1"), /example/);
  core.node.seal();
  assert.deepEqual(origins(), [ORIGIN]);
  assert.equal(onThread().value, undefined);
});
