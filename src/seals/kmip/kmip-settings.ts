// seal "kmip": an AES key of a KMIP server protects the root key. The keys of the block are OpenBao's.
import { type HostPort, parseHostPort } from "#lib/address/host-port.ts";
import { opensslCipherNames } from "#lib/base/cipher-suites.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { overriddenBy, reloading, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type KmipSettings = SettingsOf<typeof readKmipSeal>;

const PORT = 5696;
const ALGORITHM = "AES_GCM";
const MAX_TIMEOUT_SECONDS = 60;

export const KMIP_SEAL = {
  title: 'seal "kmip"',
  description: "Auto-unseal with an AES key on a KMIP server.",
  keys: {
    ...reloading({
      endpoint: used("KMIP server address. Default port: 5696.", overriddenBy("KMIP_ENDPOINT")),
      kms_key_id: used(
        "Unique identifier of an active AES key.",
        overriddenBy("KMIP_WRAPPER_KEY_ID", "KMIP_SEAL_KEY_ID"),
      ),
      client_cert: used("PEM client certificate file.", overriddenBy("KMIP_CLIENT_CERT")),
      client_key: used("PEM client key file.", overriddenBy("KMIP_CLIENT_KEY")),
      ca_cert: used("PEM CA file.", overriddenBy("KMIP_CA_CERT")),
      server_name: used("Expected name in the server's certificate.", overriddenBy("KMIP_SERVER_NAME")),
      timeout: used("Call timeout in seconds.", {
        defaultValue: "10",
        ...overriddenBy("KMIP_TIMEOUT"),
      }),
      encrypt_alg: used('Must be "AES_GCM".', {
        defaultValue: `"${ALGORITHM}"`,
        ...overriddenBy("KMIP_ENCRYPT_ALG"),
      }),
      tls12_ciphers: used(
        "Comma-separated TLS 1.2 cipher suites, by their Go names.",
        overriddenBy("KMIP_TLS12_CIPHERS"),
      ),
    }),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof KMIP_SEAL)["keys"];

export function readKmipSeal(stanza: Stanza<Key>) {
  const endpoint = readEndpoint(stanza);
  const [keyId, certificateFile, keyFile] = (["kms_key_id", "client_cert", "client_key"] as const).map(
    (key) => {
      const value = stanza.word(key);
      if (value === undefined) stanza.error(key, "is required");
      return value;
    },
  );
  const seconds = stanza.integer("timeout", { min: 1, max: MAX_TIMEOUT_SECONDS }) ?? 10;
  if ((stanza.word("encrypt_alg") ?? ALGORITHM) !== ALGORITHM)
    stanza.error("encrypt_alg", `must be ${ALGORITHM}: RSA keys are not supported`);
  const suites = stanza
    .word("tls12_ciphers")
    ?.split(",")
    .map((name) => name.trim());
  /** OpenSSL names; `undefined` for the defaults. */
  const ciphers = suites && opensslCipherNames(suites);
  if (suites && !ciphers) stanza.error("tls12_ciphers", "contains an unknown or insecure cipher suite");
  const tls: TlsSettings = {
    caFile: stanza.word("ca_cert"),
    certificateFile,
    keyFile,
    serverName: stanza.word("server_name"),
  };
  if (endpoint === undefined || keyId === undefined) return undefined;
  return { endpoint, keyId, timeoutMs: seconds * 1000, tls, ciphers };
}

function readEndpoint(stanza: Stanza<Key>): HostPort | undefined {
  const given = stanza.word("endpoint");
  if (given === undefined) stanza.error("endpoint", "is required");
  const parsed = given === undefined ? undefined : parseHostPort(given, PORT);
  if (typeof parsed === "string") stanza.error("endpoint", parsed);
  return typeof parsed === "string" ? undefined : parsed;
}
