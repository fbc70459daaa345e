// How the TLS parameters of a SecretProviderClass combine with the provider's settings.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { readMountRequest } from "#apps/kubernetes/csi/mount-request.ts";
import { PodLogins, tlsOf } from "#apps/kubernetes/csi/pod-logins.ts";
import { loadTlsSettings, systemAuthorities, type TlsSettings } from "#lib/client/tls-settings.ts";
import { FakeVault, testFile } from "#test/fakes/fake-vault.ts";

const vault = await FakeVault.start(() => ({ json: { data: {} } }), { tls: {} });
after(() => vault[Symbol.asyncDispose]());

const CA = { caBytes: readFileSync(testFile("test-ca.pem")) };
const serverWith = (tls: TlsSettings) => ({ address: vault.address, namespace: "", authMount: "k8s", tls });

function requestWith(parameters: Record<string, string>) {
  const objects = "[{objectName: a, secretPath: kv/a}]";
  return readMountRequest(JSON.stringify({ roleName: "web", objects, ...parameters }), "420");
}

async function connect(tls: TlsSettings, parameters: Record<string, string>): Promise<void> {
  using logins = new PodLogins({ server: serverWith(tls), endpoint: undefined, most: 1 });
  await logins.of(requestWith(parameters)).client.read("kv/a");
}

test("a class with one TLS parameter keeps the provider's CA", async () => {
  await assert.doesNotReject(connect(CA, { vaultSkipTLSVerify: "false" }));
  await assert.doesNotReject(connect(CA, { vaultSkipTLSVerify: "false", vaultAddress: `${vault.address}/` }));
});

test("a class that asks for verification gets it, although the provider skips it", async () => {
  await assert.rejects(connect({ skipVerify: true }, { vaultSkipTLSVerify: "false" }), /x509/);
  assert.equal(
    tlsOf(requestWith({ vaultCACertPath: "/ca" }), serverWith({ skipVerify: true })).skipVerify,
    false,
  );
});

test("a class's CA replaces the provider's in every form, and keeps its client certificate", () => {
  const provider = { ...CA, caFile: "/provider", certificateFile: "/crt", keyFile: "/key" };
  const tls = tlsOf(requestWith({ vaultCADirectory: "/class" }), serverWith(provider));
  assert.deepEqual(
    [tls.caFile, tls.caBytes, tls.caDirectory, tls.certificateFile, tls.keyFile],
    [undefined, undefined, "/class", "/crt", "/key"],
  );
});

test("a class for another server still trusts the system's CAs, and expects that server's name", async () => {
  const request = requestWith({ vaultAddress: "https://other.example.com", vaultSkipTLSVerify: "false" });
  const { ca, servername } = await loadTlsSettings(
    tlsOf(request, serverWith({ ...CA, serverName: "vault" })),
  );
  assert.deepEqual([ca?.length, servername], [systemAuthorities().length + 1, undefined]);
});
