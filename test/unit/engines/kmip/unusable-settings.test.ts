import assert from "node:assert/strict";
import { test } from "node:test";
import { kmipEngine } from "#engines/kmip/kmip-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aKmipCore, done, ROLE } from "#test/kmip/kmip-stage.ts";

const NONE = /^$/;

for (const [what, path, body, expected] of [
  ["a host name with a port", "kmip/config", { server_hostnames: "kms:5696" }, /scheme or port/],
  ["an IP address as a host name", "kmip/config", { server_hostnames: "192.0.2.1" }, /server_ips/],
  ["valid host names", "kmip/config", { server_hostnames: "kms-1.example.org,*.example.org" }, NONE],
  ["an RSA size for the mount's EC keys", ROLE, { tls_client_key_bits: 2048 }, /size of ec keys/],
  ["an RSA size for RSA keys", ROLE, { tls_client_key_type: "rsa", tls_client_key_bits: 2048 }, NONE],
] as const)
  test(`${expected === NONE ? "no" : "a"} warning for ${what}`, async () => {
    const { errors, warnings } = await (await aKmipCore()).post(path, body);
    assert.deepEqual(errors, []);
    assert.match(warnings.join(), expected);
  });

test("the default key size of a new config fits its key type", async () => {
  const core = await aCore({ engines: [kmipEngine], mounts: [{ path: "kmip/", type: "kmip" }] });
  await done(core.post("kmip/config", { default_tls_client_key_type: "rsa" }));
  assert.equal((await done(core.get("kmip/config"))).default_tls_client_key_bits, 2048);
});
