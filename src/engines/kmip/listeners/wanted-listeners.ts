// The listeners that each node must open for a mount (apps/server/request/kmip).
import { opensslCipherNames } from "#lib/base/cipher-suites.ts";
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
  /** PEM of each trusted certificate. Its issuers may follow, which only help devices to select theirs. */
  readonly clientAuthorities: readonly string[];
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
    names.flatMap((name) => readAuthority(cachedStorage, name)?.certificate ?? []);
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
