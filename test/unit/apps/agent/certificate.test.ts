// A restarted agent goes on with the certificate in the file, until it is due.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, type TestContext, test } from "node:test";
import { Agent } from "#apps/agent/agent.ts";
import { agentSettings } from "#test/agent-settings.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { type FakeRequest, FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const HOUR_MS = 3_600_000;
const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
const file = join(folder, "web.pem");
let authority: TestAuthority;
let vault: FakeVault;
let issued = 0;
let next = "";
let leaseId = "";
/** Responses to requests for the status of a certificate, by URL. */
const statuses = new Map<string, { status?: number; json: object }>();
const REVOKED = { json: { data: { revocation_time: 1 } } };

before(async () => {
  authority = await TestAuthority.root("CN=shop authority");
  vault = await FakeVault.start(respond);
  writeFileSync(join(folder, "token"), "given");
});

after(async () => {
  await vault[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

function respond({ url }: FakeRequest) {
  if (url.includes("lookup-self")) return { json: { data: { ttl: 0 } } };
  if (!url.includes("pki/issue/")) return statuses.get(url) ?? { status: 404, json: { errors: [] } };
  issued++;
  return { json: { data: JSON.parse(next), lease_id: leaseId, lease_duration: leaseId ? 3600 : 0 } };
}

/** The server's next answer: a certificate that began some hours ago. */
async function prepare(name: string, { begunHours = 0, endsInHours = 24, lease = "" } = {}): Promise<void> {
  leaseId = lease;
  const { pem, keyPem } = await authority.issue({
    subject: `CN=${name}`,
    notBefore: new Date(Date.now() - begunHours * HOUR_MS),
    notAfter: new Date(Date.now() + endsInHours * HOUR_MS),
  });
  const issuer = authority.own.pem;
  next = JSON.stringify({ certificate: pem, private_key: keyPem, issuing_ca: issuer, ca_chain: [issuer] });
}

/** @param files the fields that each file contains */
function settingsFor(name: string, files: Record<string, string>, exitsAfterAuth = true, more = "") {
  const templates = Object.entries(files).map(([path, fields]) => {
    const contents = `{{ with pkiCert "pki/issue/web" "common_name=${name}" }}${fields}{{ end }}`;
    return `template { destination = "${folder}/${path}" contents = ${JSON.stringify(contents)} }`;
  });
  return agentSettings(
    folder,
    `exit_after_auth = ${exitsAfterAuth}
     vault { address = "${vault.address}" }
     auto_auth { method "token_file" { config { token_file_path = "${folder}/token" } } }
     ${templates.join("\n")}
     ${more}`,
  );
}

/** Runs an agent that writes the files and exits. @returns the number of new certificates */
async function runWith(name: string, files: Record<string, string>): Promise<number> {
  const before = issued;
  assert.equal(await new Agent(settingsFor(name, files), recordingLogger()).run(), 0);
  return issued - before;
}

const run = (name: string, fields = "{{ .Cert }}{{ .CA }}{{ .Key }}") => runWith(name, { "web.pem": fields });
const read = (path: string) => readFileSync(join(folder, path), "utf8");

test("a certificate is asked for again only for another name, when it is due, or without its key", async () => {
  await prepare("a.shop");
  assert.equal(await run("a.shop"), 1);
  const first = readFileSync(file, "utf8");
  assert.equal(await run("a.shop"), 0, "the one in the file is good");
  assert.equal(readFileSync(file, "utf8"), first);
  await prepare("b.shop", { begunHours: 95, endsInHours: 5 });
  assert.equal(await run("b.shop"), 1, "another name");
  await prepare("b.shop");
  assert.equal(await run("b.shop"), 1, "95 % of its life are over");
  await prepare("b.shop");
  assert.equal(await run("b.shop", "{{ .Cert }}"), 0, "the key is still in the file");
  assert.equal(await run("b.shop"), 1, "the file has lost it");
});

test("templates that share a call keep their files after a restart", async () => {
  const files = { cert: "{{ .Cert }}", bundle: "{{ .Cert }}{{ .Key }}", ca: "{{ .CA }}" };
  await prepare("c.shop");
  await runWith("c.shop", files);
  const first = Object.keys(files).map(read);
  await prepare("c.shop");
  await runWith("c.shop", files);
  assert.deepEqual(Object.keys(files).map(read), first);
});

test("a certificate is not reused if another template needs an issuer that no file contains", async () => {
  await prepare("d.shop");
  await runWith("d.shop", { bundle: "{{ .Cert }}{{ .Key }}" });
  writeFileSync(join(folder, "ca"), "");
  await runWith("d.shop", { bundle: "{{ .Cert }}{{ .Key }}", ca: "{{ .CA }}" });
  assert.equal(read("ca").trim(), authority.own.pem.trim());
});

test("a reload that adds a template for the issuer replaces a certificate reused without it", async () => {
  const files = { bundle: "{{ .Cert }}{{ .Key }}" };
  await prepare("e.shop");
  await runWith("e.shop", files);
  const agent = new Agent(settingsFor("e.shop", files, false), recordingLogger());
  const exited = agent.run();
  await agent.reload(settingsFor("e.shop", { ...files, added: "{{ .CA }}" }));
  await exited;
  assert.equal(read("added").trim(), authority.own.pem.trim());
});

test("a restart keeps a cross-signed chain whose root is also in another file", async () => {
  const [old, current] = [await TestAuthority.root("CN=old"), await TestAuthority.root("CN=current")];
  const ca = await old.intermediate("CN=ca");
  const crossSigned = await current.issue({ subject: "CN=ca", isCa: true, keys: ca.own.keys });
  const validity = { notBefore: new Date(), notAfter: new Date(Date.now() + HOUR_MS) };
  const { pem, keyPem } = await ca.issue({ subject: "CN=f.shop", ...validity });
  const chain = [ca.own.pem, old.own.pem, crossSigned.pem, current.own.pem];
  next = JSON.stringify({ certificate: pem, private_key: keyPem, ca_chain: chain });
  const fields = "{{ range .CAChain }}{{ . }}{{ end }}";
  const files = { bundle: `{{ .Cert }}{{ .Key }}${fields}`, chain: fields };
  await runWith("f.shop", files);
  const first = read("chain");
  assert.deepEqual([await runWith("f.shop", files), read("chain")], [0, first]);
});

test("a reload that adds the issuer to a template replaces a certificate reused without it", async () => {
  const files = { bundle: "{{ .Cert }}{{ .Key }}" };
  await prepare("g.shop");
  await runWith("g.shop", files);
  const agent = new Agent(settingsFor("g.shop", files, false), recordingLogger());
  const exited = agent.run();
  await agent.reload(settingsFor("g.shop", { bundle: `${files.bundle}{{ .CA }}` }));
  await exited;
  assert.ok(read("bundle").includes(authority.own.pem.trim()));
});

test("a restart does not reuse a certificate whose lease belongs to the previous token", async () => {
  await prepare("h.shop", { lease: "pki/1" });
  await run("h.shop");
  assert.equal(await run("h.shop"), 1);
});

test("a restart reuses certificates again once the role generates no leases", async () => {
  await prepare("i.shop", { lease: "pki/1" });
  await run("i.shop");
  await prepare("i.shop");
  await run("i.shop");
  assert.equal(await run("i.shop"), 0);
});

test("a persistent cache passes a leased certificate to the next agent", async () => {
  const persist = `cache { persist "kubernetes" { path = "${folder}/cache" service_account_token_file = "${folder}/token" } }`;
  const settings = settingsFor("j.shop", { persisted: "{{ .Cert }}{{ .Key }}{{ .CA }}" }, true, persist);
  await prepare("j.shop", { lease: "pki/1" });
  await new Agent(settings, recordingLogger()).run();
  const first = read("persisted");
  await prepare("j.shop");
  await new Agent(settings, recordingLogger()).run();
  assert.equal(read("persisted"), first);
});

function statusUrl(path: string): string {
  const serial = new X509Certificate(read(path)).serialNumber.toLowerCase();
  return `/v1/pki/cert/${serial.match(/../g)?.join(":")}`;
}

test("a restart replaces a revoked certificate", async () => {
  await prepare("k.shop");
  await run("k.shop");
  statuses.set(statusUrl("web.pem"), REVOKED);
  assert.equal(await run("k.shop"), 1);
});

test("a restart reuses a certificate whose status cannot be read", async () => {
  await prepare("l.shop");
  await run("l.shop");
  statuses.set(statusUrl("web.pem"), { status: 403, json: { errors: ["permission denied"] } });
  assert.equal(await run("l.shop"), 0);
});

test("a reused certificate is replaced when it is revoked later", async (t) => {
  const files = { later: "{{ .Cert }}{{ .Key }}" };
  await prepare("m.shop");
  await runWith("m.shop", files);
  const [first, url] = [read("later"), statusUrl("later")];
  await prepare("m.shop");
  const interval = 'template_config { static_secret_render_interval = "1s" }';
  const agent = new Agent(settingsFor("m.shop", files, false, interval), recordingLogger());
  t.after(() => agent.stop("SIGTERM"));
  void agent.run();
  await until("the first check", () => vault.requests.some((request) => request.url === url));
  statuses.set(url, REVOKED);
  await until("a new certificate", () => read("later") !== first);
});

test("pkiCert does not reuse a leased certificate that a secret call wrote", async () => {
  await prepare("n.shop", { lease: "pki/1" });
  const contents =
    '{{ with secret "pki/issue/web" "common_name=n.shop" }}{{ .Data.certificate }}\n{{ .Data.private_key }}{{ end }}';
  const template = `template { destination = "${folder}/migrated" contents = ${JSON.stringify(contents)} }`;
  await new Agent(settingsFor("n.shop", {}, true, template), recordingLogger()).run();
  assert.equal(await runWith("n.shop", { migrated: "{{ .Cert }}{{ .Key }}" }), 1);
});

test("the status checks of a valid certificate do not render it again", async (t) => {
  const files = {
    checked: `{{ .Cert }}{{ .Key }}{{ "x" | writeToFile "${folder}/renders" "" "" "0600" "append" }}`,
  };
  await prepare("o.shop");
  await runWith("o.shop", files);
  const url = statusUrl("checked");
  const interval = 'template_config { static_secret_render_interval = "1s" }';
  const agent = new Agent(settingsFor("o.shop", files, false, interval), recordingLogger());
  t.after(() => agent.stop("SIGTERM"));
  void agent.run();
  await until("three checks", () => vault.requests.filter((request) => request.url === url)[2], 10_000);
  assert.equal(read("renders"), "xx");
});

function serveIssuers(t: TestContext, ...chains: TestAuthority[][]): void {
  t.after(() => statuses.clear());
  statuses.set("/v1/pki/issuers?list=true", { json: { data: { keys: Object.keys(chains) } } });
  for (const [id, chain] of chains.entries())
    statuses.set(`/v1/pki/issuer/${id}/json`, {
      json: { data: { ca_chain: chain.map(({ own }) => own.pem) } },
    });
}

test("a restart replaces a certificate that no issuer of the mount has signed", async (t) => {
  await prepare("p.shop");
  await run("p.shop");
  serveIssuers(t, [await TestAuthority.root("CN=shop authority")]);
  assert.equal(await run("p.shop"), 1);
});

test("a reused certificate gets the part of its chain that the files lack", async (t) => {
  await prepare("q.shop");
  await run("q.shop");
  const root = await TestAuthority.root("CN=root");
  serveIssuers(t, [root], [authority, root]);
  await run("q.shop", "{{ len .CAChain }}");
  assert.equal(read("web.pem"), "2");
});

test("a restart finds the key of a call that is inside the block of another secret", async () => {
  statuses.set("/v1/kv/a", { json: { data: { a: "b" } } });
  const contents =
    '{{ with secret "kv/a" }}{{ (pkiCert "pki/issue/web" "common_name=r.shop").Key }}{{ end }}';
  const nested = `template { destination = "${folder}/nested" contents = ${JSON.stringify(contents)} }`;
  const settings = settingsFor("r.shop", { plain: "{{ .Cert }}" }, true, nested);
  await prepare("r.shop");
  const before = issued;
  for (const _ of ["start", "restart"]) await new Agent(settings, recordingLogger()).run();
  assert.equal(issued - before, 1);
});
