import assert from "node:assert/strict";
import { test } from "node:test";
import { alicloudEngine } from "#engines/alicloud/alicloud-engine.ts";
import { imported, isRenewable } from "#test/imported-mount.ts";

test("an imported lease is renewed only while its role exists", async () => {
  const web = { remote_policies: [{ name: "read", type: "System" }] };
  const { mount } = await imported(alicloudEngine, { "role/web": web });
  for (const role of ["web", "deleted"]) {
    const internal = { username: "u", role_name: role };
    assert.equal(await isRenewable(alicloudEngine, mount, "alicloud", internal), role === "web");
  }
});
