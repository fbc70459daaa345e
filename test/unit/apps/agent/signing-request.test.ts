// A template that signs a CSR from a file, which changes while the agent runs.
import "reflect-metadata";
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Pkcs10CertificateRequestGenerator, SubjectAlternativeNameExtension } from "@peculiar/x509";
import { Agent } from "#apps/agent/agent.ts";
import { certificateIn } from "#lib/templates/vault/existing-certificate.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const { pem: certificate } = await (await TestAuthority.root()).issue({ subject: "CN=web" });

async function aCsr(san: string) {
  const signingAlgorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
  const keys = await crypto.subtle.generateKey(signingAlgorithm, true, ["sign", "verify"]);
  const extensions = [new SubjectAlternativeNameExtension([{ type: "dns", value: san }])];
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: "CN=web",
    keys,
    extensions,
    signingAlgorithm,
  });
  return request.toString("pem");
}

test("a certificate without SANs is not reused for a CSR that adds one", async () => {
  const data = { csr: await aCsr("new") };
  assert.equal(certificateIn(certificate, { kind: "certificate", path: "pki/sign/web", data }), undefined);
});

for (const [what, san, expected] of [
  ["only a new key keeps", "web", 1],
  ["a new name replaces", "new", 2],
] as const)
  test(`a CSR with ${what} a leased certificate`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
    t.after(() => rmSync(folder, { recursive: true }));
    let issued = 0;
    await using vault = await FakeVault.start(({ url }) => {
      if (url.includes("lookup-self")) return { json: { data: { ttl: 0 } } };
      if (!url.includes("pki/sign/")) return { status: 404, json: { errors: [] } };
      return { json: { data: { certificate }, lease_id: `lease-${++issued}`, lease_duration: 3600 } };
    });
    const [first, second] = [await aCsr("web"), await aCsr(san)];
    writeFileSync(`${folder}/token`, "given");
    writeFileSync(`${folder}/csr`, first);
    writeFileSync(`${folder}/next`, second);
    const contents = `{{ $csr := file "${folder}/csr" }}{{ with pkiCert "pki/sign/web" (print "csr=" $csr) }}{{ .Cert }}{{ $csr }}{{ end }}`;
    const settings = agentSettings(
      folder,
      `vault { address = "${vault.address}" }
       auto_auth { method "token_file" { config { token_file_path = "${folder}/token" } } }
       template { destination = "${folder}/out" contents = ${JSON.stringify(contents)} }`,
    );
    const agent = new Agent(settings, recordingLogger());
    const exited = agent.run();
    await using stack = new AsyncDisposableStack();
    stack.defer(async () => {
      agent.stop("SIGTERM");
      await exited;
    });
    await until("the first rendering", () => existsSync(`${folder}/out`));
    renameSync(`${folder}/next`, `${folder}/csr`);
    await until("the second rendering", () => readFileSync(`${folder}/out`, "utf8").includes(second));
    assert.equal(issued, expected);
  });
