// Clusters of earlier versions have no mount `identity/`, and tokens without an entity.
import assert from "node:assert/strict";
import { test } from "node:test";
import { addIdentityMount } from "#core/mounts/identity-mount.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("the mount is added where it is missing, once, and tokens without an entity go on", async () => {
  const core = await aCore({ policies: { reader: { "identity/entity": ["update"] } } });
  const { auth } = await core.post("auth/token/create", { policies: ["reader"] });
  assert.equal(auth.entity_id, "");
  assert.equal((await core.post("identity/entity", { name: "ada" }, auth.client_token)).status, 404);
  const add = () => core.node.turns.during(core.thread.transactor.run(addIdentityMount));
  assert.deepEqual([(await add()).result, (await add()).result], [true, false]);
  assert.equal((await core.post("identity/entity", { name: "ada" }, auth.client_token)).status, 200);
});
