// Every key and variable of Vault's and OpenBao's blocks has its effect, or is rejected by name.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSealsOfText } from "#config/seal-text.ts";

const LEAST = { lib: "/opt/hsm/libCryptoki2.so", slot: "0x1f", pin: "1234", key_label: "unseal" };

function read(keys: Record<string, string>, environment: Record<string, string> = {}) {
  const lines = Object.entries(keys).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  const { seals, problem } = readSealsOfText(`seal "pkcs11" {\n${lines.join("\n")}\n}`, environment);
  const options = seals[0]?.options;
  return { problem, settings: options?.type === "pkcs11" ? options : undefined };
}

test("a block says which key of which token wraps, and how", () => {
  const { settings } = read({
    ...LEAST,
    token_label: "",
    key_id: "0x01AB",
    mechanism: "0x1085",
    hmac_key_label: "hmac",
    hmac_mechanism: "0x0251",
    generate_key: "true",
    rsa_oaep_hash: "sha512",
    rsa_encrypt_local: "false",
    force_rw_session: "true",
    max_parallel: "4",
  });
  const { pin, ...others } = settings ?? {};
  assert.equal(pin?.kind, "value");
  assert.deepEqual(others, {
    type: "pkcs11",
    library: LEAST.lib,
    token: { slot: "31", label: undefined, serial: undefined },
    key: { label: "unseal", id: "01ab" },
    hmacKey: { label: "hmac", id: undefined },
    mechanism: "aes-cbc-pad",
    oaepHash: "sha512",
    makesKeys: true,
    encryptsInToken: true,
  });
  for (const [name, mechanism] of [
    ["CKM_AES_GCM", "aes-gcm"],
    ["4231", "aes-gcm"],
    ["CKM_RSA_PKCS_OAEP", "rsa-oaep"],
    ["0x0009", "rsa-oaep"],
  ] as const)
    assert.equal(read({ ...LEAST, mechanism: name }).settings?.mechanism, mechanism);
});

test("variables of both programs win over the file", () => {
  const { settings } = read(LEAST, {
    VAULT_HSM_LIB: "/vault.so",
    BAO_HSM_LIB: "/bao.so",
    VAULT_HSM_SLOT: "7",
    BAO_HSM_KEY_LABEL: "other",
    VAULT_HSM_PIN: "file:///run/pin",
  });
  assert.equal(settings?.library, "/bao.so");
  assert.equal(settings?.token.slot, "7");
  assert.equal(settings?.key.label, "other");
  assert.deepEqual(settings?.pin, { kind: "file", path: "/run/pin" });
});

test("a slot can use all 64 bits", () => {
  for (const slot of ["2305843009213693953", "0x2000000000000001"])
    assert.equal(read({ ...LEAST, slot }).settings?.token.slot, "2305843009213693953");
});

test("unusable input is named", () => {
  const without = (key: keyof typeof LEAST) => ({ ...LEAST, [key]: "" });
  for (const [keys, reason] of [
    [{ ...LEAST, lib: "softhsm" }, /lib: must be the absolute path/],
    [without("slot"), /slot: is required unless token_label or serial is set/],
    [{ ...LEAST, slot: "0x10000000000000000" }, /slot: must be a number/],
    [without("pin"), /pin: is required/],
    [without("key_label"), /key_label: is required unless key_id is set/],
    [{ ...LEAST, key_id: "0xabc" }, /key_id: must be hexadecimal bytes/],
    [{ ...LEAST, mechanism: "0x0001" }, /mechanism: must be CKM_AES_GCM/],
    [{ ...LEAST, mechanism: "0x1085" }, /hmac_key_label: is required with AES-CBC/],
    [{ ...LEAST, hmac_mechanism: "0x0250" }, /hmac_mechanism: must be CKM_SHA256_HMAC/],
  ] as const) {
    assert.match(read(keys).problem ?? "", reason);
  }
});

test("empty mechanisms select the defaults", () => {
  assert.deepEqual(read({ ...LEAST, mechanism: "", hmac_mechanism: "" }), read(LEAST));
});
