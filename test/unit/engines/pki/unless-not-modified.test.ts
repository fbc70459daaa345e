// Clients that have a copy of a CA's certificate or revocation list get it again only when it has changed.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { done, ROOT, withRole } from "./pki-stage.ts";

const HOUR = 3600;

async function ask(core: TestCore, path: string, since?: string) {
  const headers = since === undefined ? {} : { "if-modified-since": since };
  const response = await core.request({ method: "GET", path, token: null, headers });
  return { status: response.status, since: response.headers["Last-Modified"] };
}

for (const path of ["pki/ca", "pki/ca/pem", "pki/ca_chain", "pki/cert/ca", "pki/issuer/default/pem"]) {
  test(`${path} is sent again once another issuer is the default one`, async () => {
    const core = await withRole();
    assert.equal((await ask(core, path)).since, undefined, "it may change within this second");
    core.clock.advanceSeconds(HOUR);
    const { status, since } = await ask(core, path);
    assert.equal(status, 200);
    assert.ok(since);
    assert.equal((await ask(core, path, since)).status, 304);
    await done(core.post("pki/root/rotate/internal", { ...ROOT, common_name: "Next" }));
    await done(core.post("pki/root/replace"));
    core.clock.advanceSeconds(HOUR);
    assert.equal((await ask(core, path, since)).status, 200);
  });
}

for (const path of ["pki/crl", "pki/issuer/default/crl/pem"]) {
  test(`${path} is sent again after a revocation`, async () => {
    const core = await withRole();
    const { serial_number } = await done(core.post("pki/issue/web", { common_name: "a.example.org" }));
    core.clock.advanceSeconds(HOUR);
    const { since } = await ask(core, path);
    assert.ok(since);
    assert.equal((await ask(core, path, since)).status, 304);
    await done(core.post("pki/revoke", { serial_number }));
    assert.equal((await ask(core, path, since)).status, 200);
    core.clock.advanceSeconds(HOUR);
    assert.equal((await ask(core, path, since)).status, 200);
  });
}
