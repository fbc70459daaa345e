import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { runTool } from "../../../compatibility/foreign-tool.ts";
import {
  describeCertificate,
  ISSUER_PUBLIC,
  ISSUER_SECRET,
  inFolder,
  sshKeygen,
  USER_KEY,
  USER_ROLE,
  withSsh,
} from "./ssh-stage.ts";

const { skip } = sshKeygen;
const withoutComment = (line: string) => line.split(" ").slice(0, 2).join(" ");

test("the public key is served as text, as it was given, to everybody", async () => {
  const core = await withSsh();
  assert.equal((await core.request({ method: "GET", path: "ssh/public_key", token: null })).status, 400);
  const { errors } = await core.get("ssh/config/ca");
  assert.deepEqual(errors, ["keys haven't been configured yet"], "by this text Terraform knows it");
  await core.post("ssh/config/ca", { private_key: ISSUER_SECRET, public_key: ISSUER_PUBLIC });
  const { data } = await core.get("ssh/config/ca");
  assert.equal(data.public_key, ISSUER_PUBLIC);
  const { body } = await core.request({ method: "GET", path: "ssh/public_key", token: null });
  assert.equal(body, data.public_key);
});

test("a script that runs again does not replace the key that hosts trust", async () => {
  const core = await withSsh();
  const generated = { generate_signing_key: true, key_type: "ed25519" };
  const { data } = await core.post("ssh/config/ca", generated);
  for (const body of [generated, { private_key: ISSUER_SECRET }]) {
    const { status, errors } = await core.post("ssh/config/ca", body);
    assert.deepEqual(
      [status, errors],
      [400, ["keys are already configured; delete them before reconfiguring"]],
    );
  }
  assert.equal((await core.get("ssh/config/ca")).data.public_key, data.public_key);
  await core.delete("ssh/config/ca");
  assert.equal((await core.post("ssh/config/ca", generated)).status, 200);
});

test("keys are imported in every form that ssh-keygen writes", { skip }, async () => {
  await inFolder(async (folder) => {
    for (const [type, bits] of [
      ["rsa", 2048],
      ["ecdsa", 256],
      ["ed25519", 256],
    ] as const) {
      for (const format of type === "ed25519" ? ["RFC4716"] : ["RFC4716", "PEM", "PKCS8"]) {
        const file = join(folder, `${type}-${format}`);
        await runTool("ssh-keygen", [
          "-q",
          "-t",
          type,
          "-b",
          String(bits),
          "-m",
          format,
          "-N",
          "",
          "-f",
          file,
        ]);
        const core = await withSsh();
        const { data, errors } = await core.post("ssh/config/ca", {
          private_key: readFileSync(file, "utf8"),
        });
        assert.deepEqual(errors, [], `${type} ${format}`);
        assert.equal(data.public_key.trim(), withoutComment(readFileSync(`${file}.pub`, "utf8")));
      }
    }
    const file = join(folder, "encrypted");
    await runTool("ssh-keygen", ["-q", "-t", "ed25519", "-N", "secret words", "-f", file]);
    const core = await withSsh();
    const { errors } = await core.post("ssh/config/ca", { private_key: readFileSync(file, "utf8") });
    assert.match(errors[0] ?? "", /private_key is encrypted/);
  });
});

test("roles sign with the issuer that they name, others with the default one", { skip }, async () => {
  const core = await withSsh();
  const old = await core.post("ssh/issuers/import/old", { key_type: "ed25519" });
  const fresh = await core.post("ssh/issuers/import/new", { key_type: "ed25519" });
  assert.deepEqual((await core.get("ssh/config/issuers")).data, { default: old.data.issuer_id });
  await core.post("ssh/roles/any", USER_ROLE);
  await core.post("ssh/roles/named", { ...USER_ROLE, issuer_ref: "new" });
  const issuerOf = async (role: string) =>
    (await core.post(`ssh/sign/${role}`, { public_key: USER_KEY })).data.issuer_id;
  assert.equal(await issuerOf("any"), old.data.issuer_id);
  assert.equal(await issuerOf("named"), fresh.data.issuer_id);
  await core.post("ssh/config/issuers", { default: "new" });
  assert.equal(await issuerOf("any"), fresh.data.issuer_id);
  const { data } = await core.post("ssh/sign/any", { public_key: USER_KEY });
  assert.match(await describeCertificate(data.signed_key), /Signing CA: ED25519/);
  assert.match((await core.delete("ssh/issuer/new")).warnings[0] ?? "", /default issuer/);
  assert.match(
    (await core.post("ssh/sign/any", { public_key: USER_KEY })).errors[0] ?? "",
    /no default issuer/,
  );
  assert.match((await core.post("ssh/sign/named", { public_key: USER_KEY })).errors[0] ?? "", /issuer_ref/);
});

test("a key that is imported again is the same issuer, and names are unique", async () => {
  const core = await withSsh();
  const first = await core.post("ssh/issuers/import/main", { private_key: ISSUER_SECRET });
  const again = await core.post("ssh/issuers/import/other", { private_key: ISSUER_SECRET });
  assert.deepEqual(again.data, first.data);
  assert.equal(again.warnings?.length, 1);
  const { errors } = await core.post("ssh/issuers/import/main", { key_type: "ed25519" });
  assert.deepEqual(errors, ["issuer name already in use"]);
  assert.equal((await core.list("ssh/issuers")).data.keys.length, 1);
});

test("a public key of another private key is rejected", async () => {
  const core = await withSsh();
  const { errors } = await core.post("ssh/config/ca", { private_key: ISSUER_SECRET, public_key: USER_KEY });
  assert.deepEqual(errors, ["public_key does not belong to private_key"]);
});

test("a request for a managed key does not generate a software key", async () => {
  const core = await withSsh();
  for (const path of ["ssh/config/ca", "ssh/issuers/import"]) {
    const { errors } = await core.post(path, { managed_key_name: "hsm" });
    assert.match(`${errors}`, /"managed_key_name": nothing was written/);
  }
});
