import assert from "node:assert/strict";
import { test } from "node:test";
import { withRole } from "./pki-stage.ts";

test("a shortened life is told, but not where not_after decides", async () => {
  const core = await withRole({ max_ttl: "720h" });
  const warningsOf = async (more: object) =>
    (await core.post("pki/issue/web", { common_name: "a.example.org", ...more })).warnings;
  assert.deepEqual(await warningsOf({ ttl: "721h" }), [
    "ttl 721h is longer than the allowed 720h, which is used instead",
  ]);
  assert.deepEqual(await warningsOf({}), [], "nobody has asked for more");
  const notAfter = new Date(core.clock.wallMs() + 3_600_000).toISOString();
  assert.deepEqual(await warningsOf({ not_after: notAfter }), []);
});

test("addresses with a template that is empty yet are taken with a warning", async () => {
  const core = await withRole();
  const urls = { enable_templating: true, issuing_certificates: "{{cluster_aia_path}}/ca" };
  const write = async () => (await core.post("pki/config/urls", urls)).warnings;
  assert.match((await write())[0] ?? "", /^No certificates can be issued yet\. .*config\/cluster/);
  await core.post("pki/config/cluster", { aia_path: "http://pki.example.org" });
  assert.deepEqual(await write(), []);
});

test("to rotate delta lists that are switched off is told", async () => {
  const core = await withRole();
  const rotate = async () => (await core.get("pki/crl/rotate-delta")).warnings;
  assert.match((await rotate())[0] ?? "", /enable_delta = false/);
  await core.post("pki/config/crl", { auto_rebuild: true, enable_delta: true });
  assert.deepEqual(await rotate(), []);
});

test("an issuer's settings of licensed versions of Vault are dropped with a warning", async () => {
  const core = await withRole();
  const body = { issuer_name: "main", disable_name_checks: false };
  const { status, warnings } = await core.post("pki/issuer/default", body);
  assert.equal(status, 200);
  assert.deepEqual(warnings, ["Endpoint ignored these unrecognized parameters: [disable_name_checks]"]);
});
