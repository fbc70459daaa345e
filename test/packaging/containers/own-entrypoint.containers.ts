// A compose file as many wrote it for Vault's image: an entry point of its own, folders that Docker makes on the host,
// storage `file`, and a certificate whose key everybody may read.
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { execIn, IMAGE } from "#test/containers/coffer-container.ts";
import { Compose, composeIsMissing } from "#test/containers/compose.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort } from "#test/server/free-port.ts";

const INSIDE = { VAULT_ADDR: "https://127.0.0.1:8200", VAULT_CACERT: "/certs/vault.crt" };
const CONFIG = `
ui = true
storage "file" {
  path = "/vault/file"
}
listener "tcp" {
  address       = "[::]:8200"
  tls_disable   = false
  tls_cert_file = "/certs/vault.crt"
  tls_key_file  = "/certs/vault.key"
}
`;
const composeFile = (port: number): string => `version: "3"
services:
  vault:
    image: ${IMAGE}
    ports: ["127.0.0.1:${port}:8200"]
    volumes:
      - ./logs:/vault/logs
      - ./file:/vault/file
      - ./config.hcl:/vault/config/config.hcl
      - ./certs:/certs
    cap_add: [IPC_LOCK]
    entrypoint: vault server -config /vault/config/config.hcl
`;

test("it starts as it is, and what was stored is there after `down` and `up`", {
  skip: composeIsMissing(),
}, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-own-entrypoint-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const { certificatePem, keyPem } = await makeSelfSignedCertificate({
    names: ["localhost"],
    addresses: ["127.0.0.1"],
    commonName: "vault",
  });
  mkdirSync(join(folder, "certs"));
  writeFileSync(join(folder, "certs/vault.crt"), certificatePem);
  writeFileSync(join(folder, "certs/vault.key"), keyPem);
  chmodSync(join(folder, "certs/vault.key"), 0o644);
  writeFileSync(join(folder, "config.hcl"), CONFIG);
  const port = await freePort();
  writeFileSync(join(folder, "docker-compose.yml"), composeFile(port));

  const anybody = new HttpClient({ address: `https://127.0.0.1:${port}`, ca: certificatePem });
  const up = () => Compose.up(join(folder, "docker-compose.yml"), { project: "coffer-own-entrypoint" });
  const unseal = async (compose: Compose, key: string): Promise<void> => {
    await execIn(compose.service("vault"), ["vault", "operator", "unseal", key], INSIDE);
  };
  let made: { unseal_keys_b64: [string]; root_token: string };
  {
    await using compose = await up();
    const init = ["vault", "operator", "init", "-format=json", "-key-shares=1", "-key-threshold=1"];
    made = JSON.parse(await execIn(compose.service("vault"), init, INSIDE));
    await unseal(compose, made.unseal_keys_b64[0]);
    const root = anybody.with({ token: made.root_token });
    (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(200, 204);
    (await root.put("/v1/secret/a", { b: "c" })).expect(204);
  }
  await using compose = await up();
  await unseal(compose, made.unseal_keys_b64[0]);
  const root = anybody.with({ token: made.root_token });
  assert.deepEqual((await root.get("/v1/secret/a")).expect(200).data, { b: "c" });
});
