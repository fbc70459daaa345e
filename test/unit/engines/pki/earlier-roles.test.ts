import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { withEarlierRecords } from "#test/core-harness/with-earlier-records.ts";
import { withRole } from "./pki-stage.ts";

test("a role that an earlier release has stored issues as a new one with the same settings does", async () => {
  const core = await withRole({}, { engines: [withEarlierRecords(pkiEngine)] });
  // Settings whose default is not "no" were added later.
  const role = { key_type: "ec", key_bits: 256, allowed_domains: ["example.org"], allow_subdomains: true };
  const record = `pki-role/1\n${JSON.stringify(role)}`;
  assert.equal((await core.post("pki/earlier-record/settings/role/old", { record })).status, 204);
  const name = { common_name: "*.example.org", ttl: "1h" };
  for (const issuing of ["pki/issue/web", "pki/issue/old"]) {
    const { status, errors } = await core.post(issuing, name);
    assert.deepEqual([status, errors], [200, []], issuing);
  }
  const [now, before] = [await core.get("pki/roles/web"), await core.get("pki/roles/old")];
  assert.deepEqual(before.data, now.data);
});
