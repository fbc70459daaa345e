import assert from "node:assert/strict";
import { test } from "node:test";
import { overlapping } from "#test/core-harness/overlapping.ts";
import { aShop, succeed } from "./config-stage.ts";

test("deleting an application deletes an access key that is being created", async () => {
  const core = await aShop();
  await succeed(core, "apps/old", {});
  await overlapping(
    core,
    () => core.post("config/access-keys/old/key"),
    () => core.delete("config/apps/old"),
  );
  assert.equal((await core.get("config/access-keys/old/key")).status, 404);
});

test("an application is not deleted while a namespace is created", async () => {
  const core = await aShop();
  await succeed(core, "apps/old", {});
  const [, deleted] = await overlapping(
    core,
    () => core.post("config/namespaces/old/db"),
    () => core.delete("config/apps/old"),
  );
  assert.match(deleted.errors.join(), /still has namespaces/);
});

test("a namespace is not deleted while another begins to inherit it", async () => {
  const core = await aShop();
  const [, deleted] = await overlapping(
    core,
    () => core.post("config/namespaces/shop/db", { inherits: "application" }),
    () => core.delete("config/namespaces/shop/application"),
  );
  assert.match(deleted.errors.join(), /inherits this namespace/);
});
