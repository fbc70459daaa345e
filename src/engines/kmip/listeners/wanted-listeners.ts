// The listeners that each node must open for a mount (apps/server/request/kmip).
import { opensslCipherNames } from "#lib/base/cipher-suites.ts";
import { pemOf } from "#lib/base/pem.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { OWN, readAuthority } from "../certificates/authorities.ts";
import type { Identity } from "../certificates/issue.ts";
import { readConfig } from "./config-path.ts";
import type { TlsVersion } from "./listener-fields.ts";
import { clientCasOf, readListeners } from "./listener-records.ts";

export interface ListenerSpec {
  /** `host:port`. */
  readonly address: string;
  readonly identity: Identity;
  /** PEM of the trusted client CAs. */
  readonly clientAuthorities: string;
  /** Whether any of them is imported, and so may be a device's own certificate. */
  readonly hasImports: boolean;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  /** OpenSSL names. `undefined`: the defaults. */
  readonly ciphers: string | undefined;
}

export async function listenerSpecs(cachedStorage: ReadStorageView): Promise<ListenerSpec[]> {
  const config = readConfig(cachedStorage);
  const trusted = (names: readonly string[]) =>
    names.map((name) => anchorsIn(readAuthority(cachedStorage, name)?.certificate ?? "")).join("\n");
  const others = await readListeners(cachedStorage);
  const ofConfig = config?.addresses.map((address) => ({
    address,
    identity: config.identity,
    clientAuthorities: trusted([OWN]),
    hasImports: false,
    minVersion: config.minVersion,
    maxVersion: "tls13" as const,
    ciphers: undefined,
  }));
  return [
    ...(ofConfig ?? []),
    ...others.map(({ address, identity, ...tls }) => ({
      address,
      identity,
      clientAuthorities: trusted(clientCasOf(tls)),
      hasImports: tls.otherCas.some((name) => readAuthority(cachedStorage, name)?.clients),
      minVersion: tls.minVersion,
      maxVersion: tls.maxVersion,
      ciphers: opensslCipherNames(tls.suites),
    })),
  ];
}

/** A CA's own issuers would admit its siblings' clients. A device selects its certificate by them. */
function anchorsIn(pem: string): string {
  const own = pem.split("-----BEGIN ").length > 2 ? readCertificate(pem) : undefined;
  return own?.isCa ? pemOf("CERTIFICATE", own.der) : pem;
}
