// Three nodes with one token: it unseals them, and keeps the keys of a CA and of transit. A node that leads next signs with
// the same keys, and a token that is away for a while costs only what needs it.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { PIN, SoftHsm, withoutSoftHsm } from "#test/pkcs11/soft-hsm.ts";
import { until } from "#test/until.ts";

const run = promisify(execFile);
const MANAGED = { library: "Rack1", token_label: "coffer", pin: PIN, allow_generate_key: true };

test("keys in hardware", { skip: withoutSoftHsm }, async (t) => {
  const hsm = new SoftHsm("coffer");
  const config = `
    seal "pkcs11" {
      lib          = "${hsm.library}"
      token_label  = "coffer"
      pin          = "${PIN}"
      key_label    = "unseal"
      generate_key = "true"
    }
    kms_library "pkcs11" {
      name    = "rack1"
      library = "${hsm.library}"
    }`;
  const cluster = await startCluster({ nodes: 3, seal: { hcl: config }, envOf: () => hsm.environment });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    hsm[Symbol.dispose]();
  });
  process.on("exit", (code) => {
    if (code !== 0) process.stderr.write(cluster.output);
  });
  const leading = async (): Promise<HttpClient> => cluster.root(await cluster.leader());
  const ca = join(hsm.folder, "ca.pem");
  const issue = async (root: HttpClient) =>
    new X509Certificate(
      (await root.put("/v1/pki/issue/web", { common_name: "a.example.org" })).expect(200).data.certificate,
    );
  const authority = () => new X509Certificate(certificate);
  let certificate = "";

  await t.test("a mount uses the managed keys that it is allowed to, and no others", async () => {
    const root = await leading();
    (
      await root.put("/v1/sys/managed-keys/pkcs11/CA", { ...MANAGED, key_label: "ca", mechanism: "0x1041" })
    ).expect(204);
    const { pin, UUID, name, mechanism } = (await root.get("/v1/sys/managed-keys/pkcs11/ca")).expect(
      200,
    ).data;
    assert.deepEqual([pin, name, mechanism], ["redacted", "ca", "0x1041"]);
    (await root.put("/v1/sys/managed-keys/pkcs11/ca/test/sign")).expect(204);
    await writeUntilTaken(root, "/v1/sys/mounts/pki", { type: "pki" });
    const wanted = { common_name: "Root", managed_key_name: "ca" };
    const rejected = (await root.put("/v1/pki/root/generate/kms", wanted)).expect(400);
    assert.match(rejected.text, /allowed_managed_keys does not include ca/);
    (await root.put("/v1/sys/mounts/pki/tune", { allowed_managed_keys: ["CA"] })).expect(204);
    const made = (
      await root.put("/v1/pki/root/generate/kms", { ...wanted, managed_key_name: "", managed_key_id: UUID })
    ).expect(200);
    certificate = made.data.certificate;
    assert.equal(made.data.private_key, undefined);
    assert.ok(authority().verify(authority().publicKey));
    writeFileSync(ca, certificate);
    assert.match(
      (await root.delete("/v1/sys/managed-keys/pkcs11/ca")).expect(400).text,
      /allowed_managed_keys of pki/,
    );
  });

  await t.test("its CA issues, revokes, and signs lists and OCSP answers", async () => {
    const root = await leading();
    (await root.put("/v1/pki/roles/web", { allow_any_name: true })).expect(200);
    const leaf = await issue(root);
    assert.ok(leaf.verify(authority().publicKey));
    (await root.put("/v1/pki/revoke", { certificate: leaf.toString() })).expect(200);
    const [list, one] = [join(hsm.folder, "list.pem"), join(hsm.folder, "one.pem")];
    writeFileSync(list, (await root.get("/v1/pki/crl/pem")).expect(200).text);
    writeFileSync(one, leaf.toString());
    assert.match((await run("openssl", ["crl", "-in", list, "-CAfile", ca, "-noout"])).stderr, /verify OK/);
    const { address } = await cluster.leader();
    const asked = ["-issuer", ca, "-cert", one, "-CAfile", ca, "-url", `${address}/v1/pki/ocsp`];
    const { stdout, stderr } = await run("openssl", ["ocsp", ...asked]);
    assert.match(stdout, /one.pem: revoked/);
    assert.match(stderr, /Response verify OK/);
  });

  await t.test("an intermediate's key is in the token too", async () => {
    const root = await leading();
    const key = { ...MANAGED, key_label: "below", mechanism: "0x0001", any_mount: true };
    (await root.put("/v1/sys/managed-keys/pkcs11/below", key)).expect(204);
    await writeUntilTaken(root, "/v1/sys/mounts/below", { type: "pki" });
    const wanted = { common_name: "Below", managed_key_name: "below" };
    const { csr } = (await root.put("/v1/below/intermediate/generate/kms", wanted)).expect(200).data;
    const signed = (await root.put("/v1/pki/root/sign-intermediate", { csr, common_name: "Below" })).expect(
      200,
    );
    (await root.put("/v1/below/intermediate/set-signed", { certificate: signed.data.certificate })).expect(
      200,
    );
    (await root.put("/v1/below/roles/web", { allow_any_name: true })).expect(200);
    const leaf = (await root.put("/v1/below/issue/web", { common_name: "b.example.org" })).expect(200).data;
    assert.ok(
      new X509Certificate(leaf.certificate).verify(new X509Certificate(signed.data.certificate).publicKey),
    );
    const made = (await root.put("/v1/below/keys/generate/kms", { managed_key_name: "below" })).expect(
      200,
    ).data;
    assert.equal(made.key_type, "rsa");
    const other = await root.put("/v1/below/keys/generate/kms", {
      managed_key_name: "below",
      key_type: "ec",
    });
    assert.match(other.expect(400).text, /the managed key has key_type rsa/);
  });

  await t.test("a CRL algorithm must have the padding of the key's mechanism", async () => {
    const root = await leading();
    const write = (name: string) =>
      root.put("/v1/below/issuer/default", { revocation_signature_algorithm: name });
    const responses = [await write("SHA384WithRSA"), await write("SHA384WithRSAPSS")];
    assert.deepEqual(
      responses.map(({ status }) => status),
      [200, 400],
    );
  });

  await t.test("transit signs with such a key, and exports nothing of it", async () => {
    const root = await leading();
    await writeUntilTaken(root, "/v1/sys/mounts/transit", { type: "transit" });
    for (const name of ["pss", "ca"]) {
      const mechanism = name === "pss" ? "0x000d" : "0x1041";
      const key = { ...MANAGED, key_label: `transit-${name}`, mechanism, any_mount: true };
      (await root.put(`/v1/sys/managed-keys/pkcs11/transit-${name}`, key)).expect(204);
      const wanted = { type: "managed_key", managed_key_name: `transit-${name}`, exportable: true };
      (await root.put(`/v1/transit/keys/${name}`, wanted)).expect(200);
      for (const marshaling_algorithm of ["asn1", "jws"]) {
        const input = Buffer.from("a message").toString("base64");
        const given = { input, marshaling_algorithm };
        const { signature } = (await root.put(`/v1/transit/sign/${name}`, given)).expect(200).data;
        const verified = async (other: object) =>
          (await root.put(`/v1/transit/verify/${name}`, { ...given, signature, ...other })).expect(200).data
            .valid;
        assert.equal(await verified({}), true);
        assert.equal(await verified({ input: "AAAA" }), false);
        if (name === "pss") assert.equal(await verified({ signature_algorithm: "pkcs1v15" }), false);
      }
      assert.match(
        (await root.get(`/v1/transit/export/signing-key/${name}`)).expect(400).text,
        /cannot leave its HSM/,
      );
      assert.match((await root.put(`/v1/transit/keys/${name}/rotate`)).expect(400).text, /managed_key_name/);
    }
    (await root.put("/v1/transit/sign/pss", { input: "AAAA", signature_algorithm: "rsa" })).expect(400);
    const mismatched = { input: "AAAA", signature_algorithm: "pkcs1v15" };
    assert.match((await root.put("/v1/transit/sign/pss", mismatched)).expect(400).text, /requires pss/);
  });

  await t.test(
    "a key that points at another one needs the PIN, and its signatures are rejected",
    async () => {
      const root = await leading();
      const path = "/v1/sys/managed-keys/pkcs11/transit-ca";
      for (const change of [{ key_label: "ca" }, { key_id: "01" }, { slot: "1" }, { mechanism: "0x0001" }])
        assert.match((await root.put(path, change)).expect(400).text, /pin is required to change/);
      (await root.put(path, { key_label: "transit-ca", curve: "P256" })).expect(204);
      (await root.put(path, { key_label: "ca", pin: PIN })).expect(204);
      const signed = await root.put("/v1/transit/sign/ca", { input: "AAAA" });
      assert.match(signed.expect(400).text, /no longer refers to the key/);
      (await root.put("/v1/sys/managed-keys/pkcs11/ca", { key_label: "transit-ca", pin: PIN })).expect(204);
      const issued = await root.put("/v1/pki/issue/web", { common_name: "a.example.org" });
      (await root.put("/v1/sys/managed-keys/pkcs11/ca", { key_label: "ca", pin: PIN })).expect(204);
      assert.match(issued.expect(400).text, /no longer refers to the key/);
    },
  );

  await t.test("a CRL rotation fails while the issuer's key cannot sign", async () => {
    const root = await leading();
    const path = "/v1/sys/managed-keys/pkcs11/ca";
    (await root.put(path, { key_label: "transit-ca", pin: PIN })).expect(204);
    const rotated = await root.get("/v1/pki/crl/rotate");
    (await root.put(path, { key_label: "ca", pin: PIN })).expect(204);
    assert.match(rotated.expect(400).text, /no longer refers to the key/);
  });

  await t.test("a CA works again when its deleted managed key is recreated", async () => {
    const root = await leading();
    const path = "/v1/sys/managed-keys/pkcs11/below";
    assert.match((await root.delete(path)).expect(200).text, /fail until you create it again/);
    (await root.put(path, { ...MANAGED, key_label: "below", mechanism: "0x0001", any_mount: true })).expect(
      204,
    );
    (await root.put("/v1/below/issue/web", { common_name: "b.example.org" })).expect(200);
  });

  await t.test("parameter rules for allowed_managed_keys apply to a new mount", async () => {
    const root = await leading();
    const rule = (path: string, more = "") =>
      `path "${path}" {\ncapabilities = ["create", "update"]\n${more}\n}\n`;
    const denied = 'denied_parameters = { allowed_managed_keys = ["Ca"] }';
    const policy = rule("sys/mounts/a*", denied) + rule("sys/mounts/b") + rule("sys/mounts/b/tune", denied);
    (await root.put("/v1/sys/policies/acl/mounter", { policy })).expect(204);
    const made = (await root.put("/v1/auth/token/create", { policies: ["mounter"] })).expect(200);
    const user = root.with({ token: made.json.auth.client_token });
    const enable = (path: string, allowed_managed_keys: unknown) =>
      user.put(`/v1/sys/mounts/${path}`, { type: "transit", config: { allowed_managed_keys } });
    for (const names of ["ca", "team,CA", ["team", "ca"]])
      for (const path of ["a", "b"]) (await enable(path, names)).expect(403);
    (await enable("a", ["team"])).expect(204);
  });

  await t.test("the next leader signs with the same key", async () => {
    const before = await cluster.leader();
    await before.end("SIGKILL");
    await before.start();
    await cluster.whole();
    const root = await until("another leader", async () => {
      const leader = await cluster.leader();
      return leader === before ? undefined : cluster.root(leader);
    });
    assert.ok((await issue(root)).verify(authority().publicKey));
  });

  await t.test("a token that is away is named, and comes back by itself", async () => {
    const root = await leading();
    const [tokens, away] = [join(hsm.folder, "tokens"), join(hsm.folder, "away")];
    renameSync(tokens, away);
    const rejected = await root.put("/v1/pki/issue/web", { common_name: "a.example.org" });
    assert.equal(rejected.status, 502, rejected.text);
    assert.match(rejected.text, /HSM rack1/);
    (await root.get("/v1/pki/roles/web")).expect(200);
    const [restarted] = await cluster.followers();
    assert.ok(restarted);
    const from = restarted.output.length;
    await restarted.restart();
    await restarted.printed(/cannot unseal automatically; will retry/, from);
    renameSync(away, tokens);
    await restarted.printed(/the node was unsealed automatically/, from);
    assert.ok((await issue(await leading())).verify(authority().publicKey));
  });
});
