// The root key of an OpenBao that a token unsealed, in both forms that its seal has written.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { openSeal } from "#apps/server/main/open-seals.ts";
import { concatBytes, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { seal } from "#lib/crypto/aes-gcm.ts";
import { CLIENT_SECRET, FakeAzure } from "#test/azure/fake-azure.ts";
import { PIN, SoftHsm, withoutSoftHsm } from "#test/pkcs11/soft-hsm.ts";
import { wrappedRootKeys } from "#vault-import/reader/root-key.ts";
import { rootKeyOfSeal } from "#vault-import/source/old-seal.ts";

/** BlobInfo of go-kms-wrapping, with a KeyInfo that has only the key's id. */
function blobInfo(ciphertext: Uint8Array, iv: Uint8Array, keyId: string): Uint8Array {
  const keyInfo = new BinaryWriter().tag(3, 2).string(keyId).finish();
  const writer = new BinaryWriter().tag(1, 2).bytes(ciphertext);
  if (iv.length > 0) writer.tag(2, 2).bytes(iv);
  return writer.tag(5, 2).bytes(keyInfo).finish();
}

test("a root key that OpenBao's seal has encrypted is opened by the same token", {
  skip: withoutSoftHsm,
}, async () => {
  const hsm = new SoftHsm("bao");
  const modules = hsm.modules();
  process.env.SOFTHSM2_CONF = hsm.environment.SOFTHSM2_CONF;
  after(() => {
    modules.close();
    hsm[Symbol.dispose]();
  });
  const access = () => ({ token: { label: "bao" }, pin: utf8(PIN) });
  const key = { type: "aes" } as const;
  await modules.ask(hsm.library, { access: access(), operation: "make", argument: { label: "root:1", key } });
  const [found] = await modules.ask(hsm.library, {
    access: access(),
    operation: "find",
    argument: { label: "root:1" },
  });
  const rootKey = crypto.getRandomValues(new Uint8Array(32));
  const iv = crypto.getRandomValues(new Uint8Array(12));
  const box = await modules.ask(hsm.library, {
    access: access(),
    operation: "use",
    argument: {
      verb: "Encrypt",
      key: { label: "root:1" },
      mechanism: { name: "aes-gcm", iv },
      data: utf8(JSON.stringify([encodeBase64(rootKey)])),
    },
  });
  const text = `seal "pkcs11" {
    lib         = "${hsm.library}"
    token_label = "bao"
    pin         = "${PIN}"
    key_label   = "root:1"
  }`;
  for (const [form, stored] of Object.entries({
    "2.6, built in": blobInfo(box, iv, `root:1:${found?.id}`),
    "2.7, the plugin": blobInfo(concatBytes(iv, box), new Uint8Array(), ":"),
  })) {
    const wrapped = wrappedRootKeys(() => stored);
    const opened = await rootKeyOfSeal(wrapped, { type: "pkcs11", text }, (named) =>
      openSeal(named, SILENT_LOGGER),
    );
    assert.deepEqual(opened && new Uint8Array(opened), rootKey, form);
  }
});

test("a static seal's previous key opens data from before a rotation", async () => {
  const [current, previous, rootKey] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2), Buffer.alloc(32, 3)];
  const text = `seal "static" {
    current_key_id  = "new"
    current_key     = "${current.toHex()}"
    previous_key_id = "old"
    previous_key    = "${previous.toHex()}"
  }`;
  const empty = new Uint8Array();
  const ciphertext = seal(previous, utf8(JSON.stringify([encodeBase64(rootKey)])), empty);
  const wrapped = [{ ciphertext, keyId: "old", encryptedKey: empty }];
  const opened = await rootKeyOfSeal(wrapped, { type: "static", text }, () => assert.fail());
  assert.deepEqual(opened && Buffer.from(opened), rootKey);
});

const staticSeal = (key: string) => `seal "static" {\ncurrent_key_id = "old"\ncurrent_key = "${key}"\n}`;

test("the block takes precedence over this node's variables, which are a fallback", async (t) => {
  const [right, wrong, rootKey] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2), Buffer.alloc(32, 3)];
  const empty = new Uint8Array();
  const ciphertext = seal(right, utf8(JSON.stringify([encodeBase64(rootKey)])), empty);
  const wrapped = [{ ciphertext, keyId: "old", encryptedKey: empty }];
  const { env } = process;
  t.after(() => {
    process.env = env;
  });
  for (const [key, variables] of [
    [right, { VAULT_STATIC_SEAL_CURRENT_KEY: wrong.toHex() }],
    [right, { VAULT_SEAL_TYPE: "awskms" }],
    [wrong, { VAULT_STATIC_SEAL_CURRENT_KEY: right.toHex() }],
  ] as const) {
    process.env = { ...env, ...variables };
    const old = { type: "static", text: staticSeal(key.toHex()) };
    const opened = await rootKeyOfSeal(wrapped, old, () => assert.fail());
    assert.deepEqual(opened && Buffer.from(opened), rootKey);
  }
});

test("a key file that this node lacks is named", async () => {
  const wrapped = [{ ciphertext: new Uint8Array(), keyId: "old", encryptedKey: new Uint8Array() }];
  const old = { type: "static", text: staticSeal("file:///missing/seal.key") };
  await assert.rejects(
    rootKeyOfSeal(wrapped, old, () => assert.fail()),
    { code: "invalid_request", message: /cannot read \/missing\/seal\.key/ },
  );
});

test("a seal block can have any name that Vault accepts", async () => {
  const [key, rootKey, empty] = [Buffer.alloc(32, 1), Buffer.alloc(32, 3), new Uint8Array()];
  const ciphertext = seal(key, utf8(JSON.stringify([encodeBase64(rootKey)])), empty);
  const wrapped = [{ ciphertext, keyId: "old", encryptedKey: empty }];
  for (const name of ["kms", "hsm", "Seal"]) {
    const old = { type: "static", text: staticSeal(key.toHex()).replace("seal", name) };
    const opened = await rootKeyOfSeal(wrapped, old, () => assert.fail());
    assert.deepEqual(opened && Buffer.from(opened), rootKey, name);
  }
});

test("an Azure seal opens a wrapped key that Vault stored as bytes or as text", async () => {
  await using azure = await FakeAzure.start();
  const [name, key] = [...azure.keys][0] ?? assert.fail();
  const [dataKey, rootKey, empty] = [Buffer.alloc(32, 1), Buffer.alloc(32, 3), new Uint8Array()];
  const ciphertext = seal(dataKey, utf8(JSON.stringify([encodeBase64(rootKey)])), empty);
  const bytes = Buffer.from(seal(key, dataKey, empty));
  const text = `seal "azurekeyvault" {
    vault_name        = "keys"
    key_name          = "coffer"
    endpoint          = "${azure.address}"
    authority         = "${azure.address}"
    tenant_id         = "tenant"
    client_id         = "application"
    client_secret     = "${CLIENT_SECRET}"
    metadata_endpoint = "off"
  }`;
  for (const encryptedKey of [bytes, utf8(bytes.toString("base64url"))]) {
    const wrapped = [{ ciphertext, keyId: name.replace("coffer/", ""), encryptedKey }];
    const opened = await rootKeyOfSeal(wrapped, { type: "azurekeyvault", text }, (named) =>
      openSeal(named, SILENT_LOGGER),
    );
    assert.deepEqual(opened && Buffer.from(opened), rootKey);
  }
});
