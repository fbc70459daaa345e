// seal "transit": the transit engine of another cluster protects the root key.

import { isLoopbackHost, parseAdvertisedUrl } from "#lib/address/host-port.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { toText } from "#lib/base/hcl/convert-hcl.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { parseServerAddress, type ServerAddress } from "#lib/client/server-address.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { toWords } from "#lib/config-reader/convert-value.ts";
import { filledBy, ignored, overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";
import { readTransitLogin } from "./transit-login.ts";

export type TransitSettings = SettingsOf<typeof readTransitSeal>;

export const TRANSIT_SEAL = {
  title: 'seal "transit"',
  description: "Auto-unseal with another cluster's transit secrets engine.",
  keys: {
    address: used("URL of the peer cluster, or the URLs of its nodes as a list or separated by commas.", {
      environment: { names: ["TRANSIT_SEAL_ADDR"], wins: "over the file" },
    }),
    token: used("Token, `file://…` or `env://…`.", {
      secret: true,
      reloads: true,
      ...overriddenBy("TRANSIT_SEAL_TOKEN"),
    }),
    token_file: used("Token file. Reloaded on change.", { reloads: true }),
    auth: used('Block `auth "approle"` or `auth "userpass"`: log in instead of using a fixed token.'),
    key_name: used("Transit key name.", overriddenBy("TRANSIT_SEAL_KEY_NAME")),
    mount_path: used("Transit mount path.", {
      defaultValue: '"transit/"',
      ...overriddenBy("TRANSIT_SEAL_MOUNT_PATH"),
    }),
    namespace: used("Namespace of the mount.", filledBy("NAMESPACE")),
    disable_renewal: used("Do not renew the token.", {
      defaultValue: "false",
      ...overriddenBy("TRANSIT_SEAL_DISABLE_RENEWAL"),
    }),
    tls_ca_cert: used("PEM CA file.", { reloads: true, ...filledBy("CACERT") }),
    tls_ca_path: used("Directory with CA files.", { reloads: true, ...filledBy("CAPATH") }),
    tls_client_cert: used("PEM client certificate file.", {
      reloads: true,
      ...filledBy("CLIENT_CERT"),
    }),
    tls_client_key: used("PEM client key file.", {
      reloads: true,
      ...filledBy("CLIENT_KEY"),
    }),
    tls_server_name: used("Expected name in the peer's certificate.", filledBy("TLS_SERVER_NAME")),
    tls_skip_verify: used("Do not verify certificates. Dangerous.", {
      defaultValue: "false",
      ...filledBy("SKIP_VERIFY"),
    }),
    key_id_prefix: ignored("key versions are identified without it"),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

export type TransitSealKey = keyof (typeof TRANSIT_SEAL)["keys"];

export function readTransitSeal(stanza: Stanza<TransitSealKey>) {
  const addresses = readAddresses(stanza);
  const [address, ...otherAddresses] = addresses;
  const keyName = stanza.word("key_name");
  const mountPath = withoutSlashes(stanza.word("mount_path") ?? "transit");
  const namespace = withoutSlashes(stanza.word("namespace") ?? "");
  const renewsToken = !(stanza.flag("disable_renewal") ?? false);
  const tls = readTransitTls(stanza);
  const isLocal =
    address !== undefined && addresses.every((one) => isLoopbackHost(serverAt(one)?.host ?? ""));
  const login = readTransitLogin(stanza, isLocal);
  if (keyName === undefined) stanza.error("key_name", "is required");
  else if (!/^[\w.-]{1,256}$/.test(keyName)) stanza.error("key_name", "must be the name of a transit key");
  if (mountPath === "") stanza.error("mount_path", "must not be empty");
  if (address === undefined || keyName === undefined || login === undefined) return undefined;
  return {
    address,
    ...(otherAddresses.length > 0 && { otherAddresses }),
    login,
    keyName,
    /** Without slashes at its ends. */
    mountPath,
    /** Without slashes at its ends; `undefined` for the root namespace. */
    namespace: namespace === "" ? undefined : namespace,
    renewsToken,
    tls,
  };
}

/** Only before a scheme, since a path prefix or a socket's name can contain a comma. */
const ADDRESS_SEPARATOR = /\s*,\s*(?=\w+:\/\/)/;

/** VAULT_ADDR applies only without `address`, as in Vault: in a pod it points to the pod itself. */
function readAddresses(stanza: Stanza<TransitSealKey>): string[] {
  const text = stanza.value("address", (value) =>
    value.kind === "list" ? toWords(value).join() : toText(value),
  );
  const given = text?.trim() || stanza.context.environment.find("ADDR")?.value;
  if (given === undefined) {
    if (!stanza.isWrong("address")) stanza.error("address", "is required");
    return [];
  }
  return given.split(ADDRESS_SEPARATOR).flatMap((address) => checkAddress(stanza, address) ?? []);
}

function checkAddress(stanza: Stanza<TransitSealKey>, given: string): string | undefined {
  if (serverAt(given)?.host.includes(",")) {
    stanza.error("address", "needs a scheme, such as https://, before each host");
    return undefined;
  }
  const url = parseAdvertisedUrl(given);
  if (typeof url !== "string") return url.text;
  // Unlike a node's own address, this one can name a Unix socket or have a path prefix.
  if (serverAt(given) !== undefined) return given;
  stanza.error("address", url.replace(", without a path", " or unix:///path/to/socket"));
  return undefined;
}

function serverAt(address: string): ServerAddress | undefined {
  try {
    return parseServerAddress(address);
  } catch {
    return undefined;
  }
}

const TLS_KEYS = [
  "tls_ca_cert",
  "tls_ca_path",
  "tls_client_cert",
  "tls_client_key",
  "tls_server_name",
  "tls_skip_verify",
] as const;
type TlsKey = (typeof TLS_KEYS)[number];
/** This variable has no key in the file. */
const CA_BYTES = filledBy("CACERT_BYTES");

/** One TLS setting in the file disables the clients' variables, so that two identities never mix. */
function readTransitTls(stanza: Stanza<TlsKey>): TlsSettings {
  const fileDecides = TLS_KEYS.some((key) => stanza.has(key) && !stanza.isFromOutside(key));
  const counts = (key: TlsKey): boolean => !(fileDecides && stanza.isFromOutside(key));
  const word = (key: TlsKey): string | undefined => {
    const value = stanza.word(key);
    return counts(key) ? value : undefined;
  };
  const skipVerify = (stanza.flag("tls_skip_verify") ?? false) && counts("tls_skip_verify");
  if (skipVerify) stanza.warn("tls_skip_verify", "lets any server at this address handle the root key");
  const pem = fileDecides ? undefined : stanza.context.environment.findFor(CA_BYTES.environment);
  const tls = {
    caFile: word("tls_ca_cert"),
    ...(pem && { caBytes: utf8(pem.value) }),
    caDirectory: word("tls_ca_path"),
    certificateFile: word("tls_client_cert"),
    keyFile: word("tls_client_key"),
    serverName: word("tls_server_name"),
    skipVerify,
  };
  rejectHalfIdentity(stanza, tls);
  return tls;
}

function rejectHalfIdentity(stanza: Stanza<TlsKey>, tls: TlsSettings): void {
  if ((tls.certificateFile === undefined) === (tls.keyFile === undefined)) return;
  const missing = tls.keyFile === undefined ? "tls_client_key" : "tls_client_cert";
  stanza.error(missing, "is required with a client certificate");
}
