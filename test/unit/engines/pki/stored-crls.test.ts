import assert from "node:assert/strict";
import { generateKeyPairSync, privateEncrypt } from "node:crypto";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { ManagedKey } from "#sdk/logical/managed-keys.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
/** RFC 8017 §9.2. */
const SHA256_PREFIX = Buffer.from("3031300d060960864801650304020105000420", "hex");
const HOUR = 3600;

/** A thread without cached CRLs, after the HSM has failed. */
async function duringOutage() {
  let isDown = false;
  const key: ManagedKey = {
    id: "id",
    name: "ca",
    scheme: "pkcs1v15",
    publicJwk: async () => publicKey.export({ format: "jwk" }) as Record<string, string>,
    sign: async (digest) => {
      if (isDown) throw new VaultError("upstream_failed", "the HSM is unavailable");
      return privateEncrypt(privateKey, Buffer.concat([SHA256_PREFIX, digest]));
    },
    decrypt: () => assert.fail(),
  };
  const engine: typeof pkiEngine = {
    ...pkiEngine,
    open: (context) => pkiEngine.open({ ...context, managedKey: () => key }),
  };
  const core = await aCore({ engines: [engine], mounts: [{ path: "pki/", type: "pki" }] });
  await core.post("pki/root/generate/kms", { common_name: "CA", managed_key_name: "ca" });
  await core.post("pki/roles/web", { allow_any_name: true, key_type: "ec", ttl: "100h" });
  const { serial_number } = (await core.post("pki/issue/web", { common_name: "web" })).data;
  const { certificate: crl } = (await core.get("pki/cert/crl")).data;
  core.startLeaderTasks();
  await core.until(
    () => core.store.allKeys("logical/").some((name) => name.includes("crl-stored/")),
    "the CRL is stored",
  );
  await core.node.turns.during(core.stopLeaderTasks());
  isDown = true;
  return { core: core.anotherThread(), crl, serial_number: String(serial_number) };
}

test("without its HSM, a node serves the stored CRL until that expires", async () => {
  const { core, crl } = await duringOutage();
  core.clock.advanceSeconds(24 * HOUR);
  assert.equal((await core.get("pki/cert/crl")).data.certificate, crl);
  core.clock.advanceSeconds(49 * HOUR);
  assert.equal((await core.get("pki/cert/crl")).status, 502);
});

test("a stored CRL that lacks a revocation is not served", async () => {
  const { core, serial_number } = await duringOutage();
  assert.equal((await core.post("pki/revoke", { serial_number })).status, 200);
  assert.equal((await core.get("pki/cert/crl")).status, 502);
});
