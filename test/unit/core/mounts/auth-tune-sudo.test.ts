// sys/mounts/auth/NAME/tune is a second entrance to sys/auth/NAME/tune.
import assert from "node:assert/strict";
import { test } from "node:test";
import { InProcessServer } from "#test/server/in-process-server.ts";

const TUNE = "/v1/sys/mounts/auth/people/tune";
const SUDO = '["read", "update", "sudo"]';
const rule = (path: string, capabilities = '["read", "update"]', more = "") =>
  `path "${path}" {\ncapabilities = ${capabilities}\n${more}\n}\n`;
const MOUNTS = rule("sys/mounts/*");

test("tuning an auth method at sys/mounts", async (t) => {
  await using server = await InProcessServer.start();
  const { root } = server;
  (await root.put("/v1/sys/auth/people", { type: "userpass" })).expect(204);
  const holderOf = async (policy: string) => {
    (await root.put("/v1/sys/policies/acl/admin", { policy })).expect(204);
    const { text } = await root.put("/v1/auth/token/create", { policies: ["admin"] });
    return server.as(JSON.parse(text).auth.client_token);
  };

  for (const [title, status, policy] of [
    ["is denied without sudo", 403, MOUNTS + rule("sys/auth/*")],
    ["is denied with sudo on another auth method", 403, MOUNTS + rule("sys/auth/other/tune", SUDO)],
    ["is allowed with sudo on that path", 204, rule("sys/mounts/*", SUDO)],
    ["is allowed with sudo at sys/auth", 204, MOUNTS + rule("sys/auth/*", SUDO)],
    ["still needs a rule for that path", 403, rule("sys/auth/*", SUDO)],
    [
      "keeps the constraints of the rule with sudo",
      403,
      MOUNTS + rule("sys/auth/*", SUDO, "denied_parameters = { max_lease_ttl = [] }"),
    ],
  ] as const)
    await t.test(title, async () => {
      assert.equal((await (await holderOf(policy)).put(TUNE, { max_lease_ttl: "1h" })).status, status);
    });

  await t.test("is denied without sudo at a path below the mount", async () => {
    (await (await holderOf(MOUNTS)).put("/v1/sys/mounts/auth/people/config/tune", {})).expect(403);
  });

  await t.test("can be read without sudo, as Terraform does for each plan", async () => {
    (await (await holderOf(MOUNTS)).get(TUNE)).expect(200);
  });
});
