import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { AcmeClient, prove } from "#test/acme/acme-client.ts";
import { Hosts } from "#test/acme/hosts.ts";
import { withAcme } from "./acme-stage.ts";
import { done, withFiles, withRole } from "./pki-stage.ts";

const FULL = { level: "reserved", fullDisk: "the disk" } as const;
const LEAF = { common_name: "www.example.org", ttl: "24h" };

for (const auto_rebuild of [false, true])
  test(`revocations on a full disk reach the CRL, with auto_rebuild=${auto_rebuild}`, async () => {
    const core = await withRole();
    await done(core.post("pki/config/crl", { auto_rebuild }));
    const [one, other] = [
      await done(core.post("pki/issue/web", LEAF)),
      await done(core.post("pki/issue/web", LEAF)),
    ];
    await done(core.get("pki/cert/crl"));
    core.thread.space = FULL;
    assert.equal((await core.post("pki/issue/web", LEAF)).status, 423);
    await done(core.post("pki/revoke", { serial_number: one.serial_number }));
    const { serial_number, private_key } = other;
    await done(core.post("pki/revoke-with-key", { serial_number, private_key }));
    core.clock.advanceSeconds(1);
    if (auto_rebuild) await done(core.get("pki/crl/rotate"));
    const { certificate: crl } = await done(core.get("pki/cert/crl"));
    const text = await withFiles({ crl }, ["crl", "-in", "crl", "-noout", "-text"]);
    for (const leaf of [one, other])
      assert.ok(text.includes(new X509Certificate(leaf.certificate).serialNumber), text);
    await done(core.post("pki/issuer/default/revoke"));
  });

test("on a full disk, an ACME client revokes its certificate, and a rejected attempt stores nothing", async () => {
  await using hosts = await Hosts.start();
  const core = await withAcme(hosts);
  const [client, other] = [new AcmeClient(core), new AcmeClient(core)];
  for (const one of [client, other]) await one.register();
  const identifiers = [{ type: "dns", value: LEAF.common_name }];
  const { body: order } = await client.send("new-order", { identifiers });
  await prove(hosts, client, order.authorizations[0], "http-01");
  const { csr } = await client.csr([LEAF.common_name]);
  const { body: valid } = await client.send(order.finalize, { csr });
  const certificate = new X509Certificate((await client.send(valid.certificate)).body).raw.toString(
    "base64url",
  );
  core.thread.space = FULL;
  assert.equal((await other.send("revoke-cert", { certificate })).status, 423);
  assert.equal((await client.send("revoke-cert", { certificate })).status, 200);
});
