// Settings and validation shared by all listeners.
import { parseHostPort } from "#lib/address/host-port.ts";
import { opensslCipherNames } from "#lib/base/cipher-suites.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import { setting } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { choice } from "#sdk/logical/fields/form.ts";

const TLS_VERSIONS = ["tls12", "tls13"] as const;
export type TlsVersion = (typeof TLS_VERSIONS)[number];
const MAX_NAMES = 100;
const MAX_NAME_LENGTH = 253;

export const serverNameFields = {
  server_hostnames: setting(
    "names",
    textList("Host names in the server certificate, in addition to localhost."),
    { take: hostNamesOf },
  ),
  server_ips: setting(
    "ips",
    textList("IP addresses in the server certificate, in addition to the loopback addresses."),
    {
      take: ipsOf,
    },
  ),
  tls_min_version: setting("minVersion", choice(["tls12", "tls13"], '"tls12" (default) or "tls13".'), {
    first: "tls12",
    take: (given) => versionOf(given, "tls12"),
  }),
};

export const tlsLimitFields = {
  tls_max_version: setting("maxVersion", choice(["tls12", "tls13"], '"tls12" or "tls13" (default).'), {
    first: "tls13",
    take: (given) => versionOf(given, "tls13"),
  }),
  tls_cipher_suites: setting("suites", textList("TLS 1.2 cipher suites, with the names that Go uses."), {
    take: (names) =>
      names.length === 0 || opensslCipherNames(names)
        ? names
        : throwInvalid("tls_cipher_suites contains an unknown or insecure suite"),
  }),
};

function versionOf(given: string, usual: TlsVersion): TlsVersion {
  if (given === "") return usual;
  return (
    TLS_VERSIONS.find((known) => known === given) ??
    throwInvalid("the TLS version must be tls12 or tls13: older versions are insecure")
  );
}

function hostNamesOf(given: readonly string[]): readonly string[] {
  if (given.length > MAX_NAMES || given.some((name) => name.length > MAX_NAME_LENGTH))
    throwInvalid(`server_hostnames can have at most ${MAX_NAMES} names of ${MAX_NAME_LENGTH} characters`);
  return given;
}

/** Not an error, because released versions accept any name. */
export function warnOfHostNames(names: readonly string[], warn: (text: string) => void): void {
  if (names.some((name) => addressBytes(name)))
    warn("server_hostnames has an IP address, which most clients match only if it is in server_ips");
  if (names.some((name) => !addressBytes(name) && !/^(?:\*\.)?[\w.-]+$/.test(name)))
    warn("server_hostnames has a name that no client matches: use ASCII names without a scheme or port");
}

function ipsOf(given: readonly string[]): readonly string[] {
  if (given.length > MAX_NAMES || given.some((ip) => !addressBytes(ip)))
    throwInvalid(`server_ips must be a list of at most ${MAX_NAMES} IP addresses`);
  return given;
}

/** @throws VaultError invalid_request for anything but host:port */
export function requireHostPort(address: string): string {
  const parsed = parseHostPort(address);
  return typeof parsed === "string" ? throwInvalid(`a listen address ${parsed}`) : address;
}
