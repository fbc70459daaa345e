// seal "pkcs11": a key in an HSM protects the root key.
import { readSecretSource } from "#integrations/cloud-config/secret-source.ts";
import type { KeyAddress, TokenAddress, TokenHash } from "#integrations/pkcs11/token-work.ts";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { ignored, overriddenBy, reloading, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type WrapMechanism = "aes-gcm" | "aes-cbc-pad" | "rsa-oaep";

export type Pkcs11Settings = SettingsOf<typeof readPkcs11Seal>;

const OAEP_HASHES = ["sha1", "sha224", "sha256", "sha384", "sha512"] as const satisfies readonly TokenHash[];

export const PKCS11_SEAL = {
  title: 'seal "pkcs11"',
  description: "Unseals automatically with a key in an HSM.",
  keys: {
    ...reloading({
      lib: used("Absolute path of the HSM's PKCS#11 library.", overriddenBy("HSM_LIB")),
      slot: used("Slot number of the token, in decimal or hexadecimal.", overriddenBy("HSM_SLOT")),
      token_label: used("Label of the token.", overriddenBy("HSM_TOKEN_LABEL")),
      serial: used("Serial number of the token.", overriddenBy("HSM_SERIAL")),
      pin: used("User PIN of the token, or a file that contains it: `file:///path`.", {
        ...overriddenBy("HSM_PIN"),
        secret: true,
      }),
      key_label: used("Label of the AES or RSA key.", overriddenBy("HSM_KEY_LABEL")),
      key_id: used("ID of the key, in hexadecimal.", overriddenBy("HSM_KEY_ID")),
      hmac_key_label: used(
        "Label of the HMAC key, which AES-CBC requires.",
        overriddenBy("HSM_HMAC_KEY_LABEL"),
      ),
      hmac_key_id: used("ID of the HMAC key, in hexadecimal.", overriddenBy("HSM_HMAC_KEY_ID")),
      mechanism: used("CKM_AES_GCM (0x1087), CKM_AES_CBC_PAD (0x1085) or CKM_RSA_PKCS_OAEP (0x0009).", {
        defaultValue: "by key type; AES-CBC if an HMAC key is set",
        ...overriddenBy("HSM_MECHANISM"),
      }),
      hmac_mechanism: used("Only CKM_SHA256_HMAC (0x0251).", {
        defaultValue: '"0x0251"',
        ...overriddenBy("HSM_HMAC_MECHANISM"),
      }),
      generate_key: used("Generate missing keys, unless their label already protects the root key.", {
        defaultValue: "false",
        ...overriddenBy("HSM_GENERATE_KEY"),
      }),
      rsa_oaep_hash: used("Hash function of RSA-OAEP: sha1, sha224, sha256, sha384 or sha512.", {
        defaultValue: '"sha256"',
        ...overriddenBy("HSM_RSA_OAEP_HASH"),
      }),
      rsa_encrypt_local: used("Perform RSA encryption in Coffer with the public key, not in the HSM.", {
        defaultValue: "true",
        ...overriddenBy("HSM_RSA_ENCRYPT_LOCAL"),
      }),
      disable_software_encryption: used("OpenBao's name for the opposite of rsa_encrypt_local.", {
        defaultValue: "false",
        ...overriddenBy("HSM_DISABLE_SOFTWARE_ENCRYPTION"),
      }),
    }),
    force_rw_session: ignored("all sessions are read-write", overriddenBy("HSM_FORCE_RW_SESSION")),
    max_parallel: ignored("Coffer sends the token one call at a time"),
    default_key_label: ignored(
      "it applies only to data written by Vault before 0.10.1",
      overriddenBy("HSM_DEFAULT_KEY_LABEL"),
    ),
    default_hmac_key_label: ignored(
      "it applies only to data written by Vault before 0.10.1",
      overriddenBy("HSM_HMAC_DEFAULT_KEY_LABEL"),
    ),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof PKCS11_SEAL)["keys"];

export function readPkcs11Seal(stanza: Stanza<Key>) {
  /** Path of the module's library. */
  const library = stanza.word("lib");
  if (!library?.startsWith("/")) stanza.error("lib", "must be the absolute path of a library");
  const token: TokenAddress = {
    slot: stanza.word("slot") === undefined ? undefined : stanza.value("slot", toSlot),
    label: stanza.word("token_label"),
    serial: stanza.word("serial"),
  };
  if (Object.values(token).every((value) => value === undefined) && !stanza.isWrong("slot"))
    stanza.error("slot", "is required unless token_label or serial is set");
  const pin = readSecretSource(stanza, "pin", undefined);
  if (!pin) stanza.error("pin", "is required");
  const key = readKeyAddress(stanza, "key_label", "key_id");
  if (!key) stanza.error("key_label", "is required unless key_id is set");
  /** For AES-CBC, which does not detect tampering. */
  const hmacKey = readKeyAddress(stanza, "hmac_key_label", "hmac_key_id");
  const mechanism = stanza.value("mechanism", toMechanism);
  if (mechanism === "aes-cbc-pad" && !hmacKey)
    stanza.error("hmac_key_label", "is required with AES-CBC unless hmac_key_id is set");
  stanza.value("hmac_mechanism", toHmacMechanism);
  const settings = {
    /** `undefined`: derived from the key type. */
    mechanism,
    oaepHash: stanza.wordOf("rsa_oaep_hash", OAEP_HASHES) ?? "sha256",
    /** Whether to generate missing keys. */
    makesKeys: stanza.flag("generate_key") ?? false,
    /** Whether RSA encryption runs in the token instead of locally with the public key. */
    encryptsInToken: encryptsInToken(stanza),
  };
  if (!library || !pin || !key) return undefined;
  return { library, token, pin, key, hmacKey, ...settings };
}

function encryptsInToken(stanza: Stanza<Key>): boolean {
  const isLocal = stanza.flag("rsa_encrypt_local");
  return stanza.flag("disable_software_encryption") ?? isLocal === false;
}

function readKeyAddress(
  stanza: Stanza<Key>,
  labelKey: "key_label" | "hmac_key_label",
  idKey: "key_id" | "hmac_key_id",
): KeyAddress | undefined {
  const label = stanza.word(labelKey);
  const id = stanza.value(idKey, toId) || undefined;
  return label === undefined && id === undefined ? undefined : { label, id };
}

function toSlot(value: HclValue): string {
  const text = toText(value).trim();
  if (/^(0x[0-9a-f]+|\d+)$/i.test(text) && BigInt(text) < 2n ** 64n) return String(BigInt(text));
  throw unfit(value, "must be a number, such as 0 or 0x1f");
}

function toId(value: HclValue): string {
  const digits = toText(value).trim().toLowerCase().replace(/^0x/, "");
  if (/^(?:[0-9a-f]{2})*$/.test(digits)) return digits;
  throw unfit(value, "must be hexadecimal bytes, such as 0x01ab");
}

const MECHANISMS: Readonly<Record<string, WrapMechanism>> = {
  4231: "aes-gcm",
  4229: "aes-cbc-pad",
  9: "rsa-oaep",
  AES_GCM: "aes-gcm",
  AES_CBC_PAD: "aes-cbc-pad",
  RSA_PKCS_OAEP: "rsa-oaep",
};

function toMechanism(value: HclValue): WrapMechanism | undefined {
  if (toText(value) === "") return undefined;
  const name = mechanismName(value);
  const mechanism = Object.hasOwn(MECHANISMS, name) ? MECHANISMS[name] : undefined;
  if (mechanism) return mechanism;
  throw unfit(value, "must be CKM_AES_GCM (0x1087), CKM_AES_CBC_PAD (0x1085) or CKM_RSA_PKCS_OAEP (0x0009)");
}

function toHmacMechanism(value: HclValue): string {
  const name = mechanismName(value);
  if (toText(value) === "" || name === "SHA256_HMAC" || name === String(0x251)) return name;
  throw unfit(value, "must be CKM_SHA256_HMAC (0x0251)");
}

/** Without its prefix, or as a decimal number. */
function mechanismName(value: HclValue): string {
  const text = toText(value).trim().toUpperCase().replace(/^CKM_/, "");
  return /^(0X[0-9A-F]+|\d+)$/.test(text) ? String(Number(text)) : text;
}
