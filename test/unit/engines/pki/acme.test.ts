import assert from "node:assert/strict";
import { createHmac, generateKeyPairSync, X509Certificate } from "node:crypto";
import { after, before, test } from "node:test";
import { keyText } from "#engines/pki/acme/external-binding.ts";
import { AcmeClient, type AcmeResponse, prove } from "#test/acme/acme-client.ts";
import { Hosts } from "#test/acme/hosts.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { runTool } from "../../../compatibility/foreign-tool.ts";
import { withAcme } from "./acme-stage.ts";
import { done } from "./pki-stage.ts";

let hosts: Hosts;
before(async () => {
  hosts = await Hosts.start();
});
after(() => hosts[Symbol.asyncDispose]());

const problem = ({ body }: AcmeResponse): string => String(body?.type).split(":").at(-1) ?? "";

async function registered(core: TestCore, directory?: string): Promise<AcmeClient> {
  const client = new AcmeClient(core, directory);
  assert.equal((await client.register({ contact: ["mailto:ann@example.org"] })).status, 201);
  return client;
}

/** An order whose names are proven. */
async function ready(client: AcmeClient, ...names: string[]) {
  const { body, headers } = await client.order(...names);
  for (const url of body.authorizations) {
    assert.equal((await prove(hosts, client, url, "http-01")).body.status, "valid");
  }
  return { ...body, url: headers.Location };
}

for (const type of ["http-01", "dns-01", "tls-alpn-01"]) {
  test(`a client that proves a name by ${type} gets its certificate`, async () => {
    const core = await withAcme(hosts);
    const client = await registered(core);
    const { body: order, status } = await client.order("www.example.org");
    assert.deepEqual([status, order.status], [201, "pending"]);
    assert.equal((await prove(hosts, client, order.authorizations[0], type)).body.status, "valid");
    const { csr } = await client.csr(["www.example.org"]);
    const { body: valid } = await client.send(order.finalize, { csr });
    assert.equal(valid.status, "valid", JSON.stringify(valid));
    const { body: chain } = await client.send(valid.certificate);
    const leaf = new X509Certificate(chain);
    assert.equal(leaf.subjectAltName, "DNS:www.example.org");
    assert.ok(leaf.verify(new X509Certificate((await core.get("pki/cert/ca")).data.certificate).publicKey));
    const { data } = await core.request({
      method: "LIST",
      path: "pki/certs/expiring",
      query: { within: "900h" },
    });
    const [info] = Object.values(data.key_info) as { requested_by: string }[];
    assert.equal(info?.requested_by, "acme mailto:ann@example.org");
  });
}

test("an operator sees accounts with their orders, and shuts one out until it is let in again", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const { url, finalize } = await ready(client, "www.example.org");
  const { csr } = await client.csr(["www.example.org"]);
  await client.send(finalize, { csr });
  const [id] = (await core.list("pki/acme/mgmt/account/keyid")).data.keys;
  const path = `pki/acme/mgmt/account/keyid/${id}`;
  const { data } = await core.get(path);
  assert.deepEqual(
    [data.status, data.contacts, data.directory],
    ["valid", ["mailto:ann@example.org"], "acme/"],
  );
  const [order] = data.orders;
  assert.deepEqual([order.status, order.identifiers], ["valid", ["www.example.org"]]);
  assert.equal((await core.get(`pki/cert/${order.cert_serial_number}`)).status, 200);
  assert.equal((await core.post(path, { status: "revoked" })).data.status, "revoked");
  assert.equal((await client.send(url)).status, 403);
  await core.post(path, { status: "valid" });
  assert.equal((await client.send(url)).status, 200);
  assert.deepEqual((await core.post(path, { status: "new" })).errors, ["status must be valid or revoked"]);
  assert.equal((await core.get("pki/acme/mgmt/account/keyid/none")).status, 400);
});

test("wildcards need a record in the DNS, and roles limit what can be ordered", async () => {
  const core = await withAcme(hosts, { allowed_roles: "web" });
  const client = await registered(core, "roles/web/acme");
  const { body } = await client.order("*.example.org");
  const { body: authorization } = await client.send(body.authorizations[0]);
  assert.deepEqual(authorization.identifier, { type: "dns", value: "example.org" });
  assert.deepEqual(
    authorization.challenges.map((one: { type: string }) => one.type),
    ["dns-01"],
  );
  const rejected = await client.order("www.example.com");
  assert.equal(problem(rejected), "rejectedIdentifier");
  assert.match(rejected.body.detail, /role web: allowed_domains = \[example\.org\]/);
  assert.equal((await new AcmeClient(core).register()).status, 404);
  for (const misspelt of [
    { allowed_roles: "wbe" },
    { allowed_issuers: "rot" },
    { default_directory_policy: "role:wbe" },
  ]) {
    const { errors } = await core.post("pki/config/acme", misspelt as never);
    assert.match(errors[0] ?? "", /names an? (?:role|issuer) that does not exist$/);
  }
});

test("clients get certificates of the allowed issuers alone, and for servers alone unless the role may say more", async () => {
  const core = await withAcme(hosts);
  const second = { common_name: "Second", key_type: "ec", issuer_name: "second" };
  assert.equal((await core.post("pki/root/generate/internal", second)).status, 200);
  assert.equal((await core.post("pki/config/acme", { allowed_issuers: "second" })).status, 200);
  assert.equal((await new AcmeClient(core).register()).status, 404);
  const usages = async (allow_role_ext_key_usage: boolean) => {
    await core.post("pki/config/acme", { allow_role_ext_key_usage });
    const client = await registered(core, "issuer/second/roles/web/acme");
    const { finalize } = await ready(client, "www.example.org");
    const { body } = await client.send(finalize, await client.csr(["www.example.org"]));
    return new X509Certificate((await client.send(body.certificate)).body).keyUsage;
  };
  assert.deepEqual(await usages(false), ["1.3.6.1.5.5.7.3.1"]);
  assert.deepEqual(await usages(true), ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"]);
});

test("GHSA-x8fg-h69x-p28f, CVE-2026-105818: a certificate has the names of its order and no others", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const order = await ready(client, "www.example.org");
  const own = ["www.example.org"];
  for (const [names, more] of [
    [["www.example.org", "evil.org"], {}],
    [["evil.org"], {}],
    [own, { addresses: [Uint8Array.of(192, 0, 2, 1)] }],
    [own, { emails: ["ann@example.org"] }],
    [own, { uris: ["spiffe://example.org/a"] }],
    [own, { others: [{ oid: "1.2.3", value: "x" }] }],
  ] as const) {
    const { csr } = await client.csr(names, more);
    assert.equal(
      problem(await client.send(order.finalize, { csr })),
      "badCSR",
      JSON.stringify([names, more]),
    );
  }
  assert.equal((await client.send(order.url)).body.status, "ready");
});

test("what tools write into the subject automatically is left out of the certificate", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const order = await ready(client, "www.example.org");
  const subject = "/C=AU/ST=Some-State/O=Internet Widgits Pty Ltd/CN=www.example.org";
  const made = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null"];
  const pem = await runTool("openssl", ["req", "-new", ...made, "-subj", subject]);
  const csr = (pem.split(/-----.*-----/)[1] ?? "").replace(/\s/g, "");
  const { body } = await client.send(order.finalize, {
    csr: Buffer.from(csr, "base64").toString("base64url"),
  });
  assert.equal(body.status, "valid", JSON.stringify(body));
  assert.equal(new X509Certificate((await client.send(body.certificate)).body).subject, "CN=www.example.org");
});

test("answers say where the directory is, what else would be taken, and when to ask again (RFC 8555)", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const index = '<https://pki.example/v1/pki/acme/directory>;rel="index"';
  const { body: directory, headers, status } = await client.send("directory");
  assert.deepEqual([status, headers.Link, "newOrder" in directory], [200, index, true]);
  assert.equal((await client.send("new-nonce")).status, 204);
  const tel = await client.send(client.kid, { contact: ["tel:+441632960123"] });
  const wrong = await client.send("new-order", {}, { alg: "HS256" });
  assert.deepEqual([problem(wrong), wrong.headers.Link], ["badSignatureAlgorithm", index]);
  assert.ok(wrong.body.algorithms.includes("ES256"));
  assert.equal(problem(tel), "unsupportedContact");
  const { body: order } = await client.order("www.example.org");
  const { body: authorization } = await client.send(order.authorizations[0]);
  const [{ url }] = authorization.challenges;
  // The host shows nothing yet.
  const begun = await client.send(url, {});
  assert.deepEqual([begun.body.status, begun.headers["Retry-After"]], ["processing", "2"]);
  assert.equal(begun.headers.Link, `${index}, <${order.authorizations[0]}>;rel="up"`);
});

test("a new nonce comes with 200 for HEAD and 204 for GET (RFC 8555 §7.2)", async () => {
  const core = await withAcme(hosts);
  for (const [method, expected] of [
    ["HEAD", 200],
    ["GET", 204],
  ] as const) {
    const { status, headers } = await core.request({ method, path: "pki/acme/new-nonce", token: null });
    assert.deepEqual([status, (headers["Replay-Nonce"] ?? "").length > 20], [expected, true]);
  }
});

test("K16: a nonce is good once, and an order for its own account only", async () => {
  const core = await withAcme(hosts);
  const [client, other] = [await registered(core), await registered(core)];
  const nonce = await client.nonce();
  assert.equal((await client.send("orders", undefined, { nonce })).status, 200);
  assert.equal(problem(await client.send("orders", undefined, { nonce })), "badNonce");
  assert.equal(
    problem(await client.send("orders", undefined, { nonce: `${nonce.slice(0, -1)}0` })),
    "badNonce",
  );
  const order = await ready(client, "www.example.org");
  const { csr } = await other.csr(["www.example.org"]);
  for (const url of [order.url, order.authorizations[0]]) assert.equal((await other.send(url)).status, 404);
  assert.equal((await other.send(order.finalize, { csr })).status, 404);
  assert.equal(problem(await other.send("orders", undefined, { kid: client.kid })), "malformed");
  assert.equal(problem(await client.send("orders", undefined, { url: `${client.kid}x` })), "unauthorized");
});

test("CVE-2026-5052: a host on this machine is not called unless the configuration permits it", async () => {
  const core = await withAcme(hosts, { challenge_permitted_ip_ranges: "" });
  const client = await registered(core);
  const before = hosts.connections;
  for (const type of ["http-01", "tls-alpn-01"]) {
    const { body } = await client.order("www.example.org");
    const { body: challenge } = await prove(hosts, client, body.authorizations[0], type);
    assert.deepEqual(
      [challenge.status, challenge.error.type.split(":").at(-1)],
      ["invalid", "rejectedIdentifier"],
    );
  }
  assert.equal(hosts.connections, before);
});

test("a host that shows the wrong thing is asked some times, and then no more", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const { body: order } = await client.order("wrong.example.org");
  const { body } = await client.send(order.authorizations[0]);
  const [challenge] = body.challenges;
  const states = [(await client.send(challenge.url, {})).body.status];
  assert.equal((await client.send("orders")).body.orders.length, 1);
  for (let round = 0; round < 4; round++) {
    core.clock.advanceSeconds(3);
    states.push((await client.send(order.authorizations[0])).body.status);
  }
  assert.deepEqual(states, ["processing", "pending", "pending", "pending", "invalid"]);
  assert.deepEqual((await client.send("orders")).body.orders, []);
});

test("hosts in excluded networks are not called", async () => {
  const core = await withAcme(hosts, { challenge_excluded_ip_ranges: "127.0.0.1/32" });
  const client = await registered(core);
  const before = hosts.connections;
  const { body } = await client.order("www.example.org");
  const { body: challenge } = await prove(hosts, client, body.authorizations[0], "http-01");
  assert.match(challenge.error.detail, /network that the configuration excludes/);
  assert.equal(hosts.connections, before);
});

test("clients get no longer certificates than the directory gives, and none that outlives its issuer", async () => {
  const core = await withAcme(hosts, { max_ttl: "24h" });
  const client = await registered(core);
  const lifeOf = async () => {
    const order = await ready(client, "www.example.org");
    const { csr } = await client.csr(["www.example.org"]);
    const { body: valid } = await client.send(order.finalize, { csr });
    const { validToDate } = new X509Certificate((await client.send(valid.certificate)).body);
    return Math.round((validToDate.getTime() - core.clock.wallMs()) / 3_600_000);
  };
  assert.equal(await lifeOf(), 24);
  const identifiers = [{ type: "dns", value: "www.example.org" }];
  const day = 86_400_000;
  for (const times of [
    { notAfter: new Date(core.clock.wallMs() + 2 * day).toISOString() },
    { notBefore: new Date(core.clock.wallMs() - day).toISOString() },
  ])
    assert.equal(problem(await client.send("new-order", { identifiers, ...times })), "malformed");
  const { issuer_id: short } = await done(
    core.post("pki/root/generate/internal", { common_name: "Short", key_type: "ec", ttl: "5h" }),
  );
  await done(core.post("pki/config/issuers", { default: short }));
  assert.equal(await lifeOf(), 5);
});

test("an order's notBefore stays valid until the order is finalized", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const identifiers = [{ type: "dns", value: "www.example.org" }];
  const notBefore = new Date(core.clock.wallMs()).toISOString();
  const { body: order } = await client.send("new-order", { identifiers, notBefore });
  await prove(hosts, client, order.authorizations[0], "http-01");
  core.clock.advanceSeconds(60);
  const { csr } = await client.csr(["www.example.org"]);
  assert.equal((await client.send(order.finalize, { csr })).body.status, "valid");
});

test("who has proven all names of a certificate may revoke it", async () => {
  const core = await withAcme(hosts);
  const [client, other] = [await registered(core), await registered(core)];
  const names = ["a.example.org", "b.example.org"];
  const order = await ready(client, ...names);
  const { csr } = await client.csr(names);
  const { body: valid } = await client.send(order.finalize, { csr });
  const leaf = new X509Certificate((await client.send(valid.certificate)).body);
  const revoke = () => other.send("revoke-cert", { certificate: leaf.raw.toString("base64url") });
  await ready(other, "a.example.org");
  assert.equal(problem(await revoke()), "unauthorized");
  await ready(other, "b.example.org");
  assert.equal((await revoke()).status, 200);
});

test("accounts can be bound to a key of an operator", async () => {
  const core = await withAcme(hosts, { eab_policy: "always-required" });
  const client = new AcmeClient(core);
  assert.equal(problem(await client.register()), "externalAccountRequired");
  client.kid = "";
  const { id, key } = await done(core.post("pki/acme/new-eab"));
  const bound = (secret: string) => {
    const header = { alg: "HS256", kid: id, url: "https://pki.example/v1/pki/acme/new-account" };
    const [first, second] = [header, client.jwk].map((value) =>
      Buffer.from(JSON.stringify(value)).toString("base64url"),
    );
    const signature = createHmac("sha256", Buffer.from(secret, "base64url")).update(`${first}.${second}`);
    return { protected: first, payload: second, signature: signature.digest("base64url") };
  };
  assert.equal(problem(await client.register({ externalAccountBinding: bound("AAAA") })), "unauthorized");
  client.kid = "";
  assert.equal((await client.register({ externalAccountBinding: bound(key) })).status, 201);
  assert.equal((await core.list("pki/eab")).status, 404);
  assert.equal((await client.order("www.example.org")).status, 201);
});

test("an operator's key is no option on a command line", () => {
  for (let first = 0; first < 256; first++) assert.match(keyText(Uint8Array.of(first, 255)), /^[A-Za-z]/);
});

test("an account changes its key, and ends", async () => {
  const core = await withAcme(hosts);
  const client = await registered(core);
  const next = new AcmeClient(core, "acme", generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey);
  const url = "https://pki.example/v1/pki/acme/key-change";
  const inner = next.signed({ url, jwk: next.jwk }, { account: client.kid, oldKey: client.jwk });
  assert.equal((await client.send("key-change", inner)).status, 200);
  assert.equal(problem(await client.send("orders")), "malformed");
  next.kid = client.kid;
  assert.equal((await next.send(next.kid, { status: "deactivated" })).body.status, "deactivated");
  assert.equal(problem(await next.send("orders")), "unauthorized");
});

test("a certificate is revoked by its account, and known when to renew", async () => {
  const core = await withAcme(hosts);
  const [client, other] = [await registered(core), await registered(core)];
  const order = await ready(client, "www.example.org");
  const { csr } = await client.csr(["www.example.org"]);
  const { body: valid } = await client.send(order.finalize, { csr });
  const leaf = new X509Certificate((await client.send(valid.certificate)).body);
  const certificate = leaf.raw.toString("base64url");
  const serial = Buffer.from(leaf.serialNumber, "hex").toString("base64url");
  const info = await core.request({
    method: "GET",
    path: `pki/acme/renewal-info/AAAA.${serial}`,
    token: null,
  });
  assert.ok(Date.parse(info.body.suggestedWindow.end) < leaf.validToDate.getTime());
  const next = { identifiers: [{ type: "dns", value: "www.example.org" }], replaces: `AAAA.${serial}` };
  const replacing = (await client.send("new-order", next)).body;
  assert.equal(replacing.replaces, next.replaces);
  const second = await client.send("new-order", next);
  assert.deepEqual([second.status, problem(second)], [409, "alreadyReplaced"]);
  await client.send(replacing.authorizations[0], { status: "deactivated" });
  assert.equal((await client.send("new-order", next)).status, 201);
  const elsewhere = { ...next, identifiers: [{ type: "dns", value: "other.example.org" }] };
  assert.equal(problem(await client.send("new-order", elsewhere)), "malformed");
  assert.equal(problem(await other.send("new-order", next)), "unauthorized");
  assert.equal(problem(await client.send("new-order", { ...next, replaces: "?" })), "malformed");
  assert.equal(problem(await other.send("revoke-cert", { certificate })), "unauthorized");
  assert.equal((await client.send("revoke-cert", { certificate, reason: 4 })).status, 200);
  assert.equal(problem(await client.send("revoke-cert", { certificate })), "alreadyRevoked");
  assert.equal((await core.list("pki/certs/revoked")).data.keys.length, 1);
});

test("revoke-cert rejects an oversized certificate before it is parsed", async () => {
  const client = await registered(await withAcme(hosts));
  const certificate = Buffer.alloc(128 * 1024 + 1).toString("base64url");
  assert.match((await client.send("revoke-cert", { certificate })).body.detail, /larger than 128 KiB/);
});

test("revoke-cert rejects a certificate with too many ASN.1 values", async () => {
  const client = await registered(await withAcme(hosts));
  const certificate = Buffer.alloc(100_002, "0500", "hex").toString("base64url");
  assert.match((await client.send("revoke-cert", { certificate })).body.detail, /50000 ASN.1 values/);
});
