import assert from "node:assert/strict";
import { test } from "node:test";
import { differences, verifyWrite } from "#apps/cli/commands/export/exported-settings.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";

const ROLE = { what: "the role r", wanted: { ttl: 1, new_limit: 5 } };

/** A server that has stored only `ttl`. */
function aTarget(methods: object): VaultClient {
  return { read: async () => ({ data: { ttl: 1 } }), ...methods } as unknown as VaultClient;
}

test("export deletes a new item if the target ignored one of its settings", async (t) => {
  const remove = t.mock.fn();
  assert.match((await verifyWrite(aTarget({ delete: remove }), "r", ROLE)) ?? "", /new_limit/);
  assert.deepEqual(remove.mock.calls[0]?.arguments, ["r"]);
});

test("export restores a replaced item if the target ignored a setting", async (t) => {
  const write = t.mock.fn();
  await verifyWrite(aTarget({ write }), "r", { ...ROLE, previous: { ttl: 2 } });
  assert.deepEqual(write.mock.calls[0]?.arguments, ["r", { ttl: 2 }]);
});

test("export stops if it cannot undo a write that lost a setting", async () => {
  const target = aTarget({ delete: () => Promise.reject(new Error("permission denied")) });
  await assert.rejects(verifyWrite(target, "r", ROLE), /the role r may grant more/);
});

test("a permission that is off counts as lost if the target lacks the field", () => {
  assert.deepEqual(differences({ allow_ip_sans: false, use_pss: false }, {}), ["allow_ip_sans"]);
});

test("export needs no read permission, except for a restriction that the target may ignore", async () => {
  const denied = new ApiError({
    method: "GET",
    url: "r",
    status: 403,
    errors: [],
    warnings: [],
    rawBody: undefined,
    data: undefined,
  });
  const target = aTarget({ read: () => Promise.reject(denied), delete: () => {} });
  assert.equal(
    await verifyWrite(target, "r", { ...ROLE, wanted: { ttl: 1, not_after_bound: "permit" } }),
    undefined,
  );
  assert.match(
    (await verifyWrite(target, "r", { ...ROLE, wanted: { not_after_bound: "forbid" } })) ?? "",
    /may not read/,
  );
});
