// The configurable seal types, each with its block's keys, their reader and a constructor. A seal's code is
// loaded only when it is opened.
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import type { TokenModules } from "#integrations/pkcs11/token-module.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { StanzaShape } from "#lib/config-reader/key-table.ts";
import type { BlockLocation, Stanza } from "#lib/config-reader/stanza.ts";
import { ALICLOUDKMS_SEAL, readAliCloudKmsSeal } from "./alicloudkms/alicloudkms-settings.ts";
import { AWSKMS_SEAL, readAwsKmsSeal } from "./awskms/awskms-settings.ts";
import { AZUREKEYVAULT_SEAL, readAzureKeyVaultSeal } from "./azurekeyvault/azurekeyvault-settings.ts";
import { GCPCKMS_SEAL, readGcpCkmsSeal } from "./gcpckms/gcpckms-settings.ts";
import { KMIP_SEAL, readKmipSeal } from "./kmip/kmip-settings.ts";
import { PKCS11_SEAL, readPkcs11Seal } from "./pkcs11/pkcs11-settings.ts";
import type { Seal } from "./seal.ts";
import type { SEAL_KEYS } from "./seal-keys.ts";
import { readStaticSeal, STATIC_SEAL } from "./static-settings.ts";
import { TRANSIT_AUTH_APPROLE, TRANSIT_AUTH_USERPASS } from "./transit/transit-login.ts";
import { readTransitSeal, TRANSIT_SEAL } from "./transit/transit-settings.ts";

/** What seals need of the server. */
export interface SealContext extends CloudContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly tokens: TokenModules;
}

/** A seal that unseals automatically. */
export interface OpenSeal<Settings> extends Seal {
  /** Applies new settings. Absent if that needs a restart. */
  reload?(settings: Settings): void;
  /** Its token's remaining TTL; `undefined` if it never expires or is unknown. */
  readonly tokenTtlSeconds?: number | undefined;
}

export const SEAL_TYPES = {
  static: sealType(STATIC_SEAL, readStaticSeal, async (settings, { logger }) =>
    (await import("./static-seal.ts")).openConfigured(settings, logger),
  ),
  transit: sealType(
    TRANSIT_SEAL,
    readTransitSeal,
    async (settings, context) =>
      new (await import("./transit/transit-seal.ts")).TransitSeal(settings, context),
    [TRANSIT_AUTH_APPROLE, TRANSIT_AUTH_USERPASS],
  ),
  awskms: sealType(AWSKMS_SEAL, readAwsKmsSeal, async (settings, context) =>
    (await import("./awskms/awskms-seal.ts")).openAwsKmsSeal(settings, context),
  ),
  alicloudkms: sealType(ALICLOUDKMS_SEAL, readAliCloudKmsSeal, async (settings, context) =>
    (await import("./alicloudkms/alicloudkms-seal.ts")).openAliCloudKmsSeal(settings, context),
  ),
  azurekeyvault: sealType(AZUREKEYVAULT_SEAL, readAzureKeyVaultSeal, async (settings, context) =>
    (await import("./azurekeyvault/azurekeyvault-seal.ts")).openAzureKeyVaultSeal(settings, context),
  ),
  gcpckms: sealType(GCPCKMS_SEAL, readGcpCkmsSeal, async (settings, context) =>
    (await import("./gcpckms/gcpckms-seal.ts")).openGcpCkmsSeal(settings, context),
  ),
  kmip: sealType(KMIP_SEAL, readKmipSeal, async (settings) =>
    (await import("./kmip/kmip-seal.ts")).openKmipSeal(settings),
  ),
  pkcs11: sealType(PKCS11_SEAL, readPkcs11Seal, async (settings, { tokens, logger }) =>
    (await import("./pkcs11/pkcs11-seal.ts")).openPkcs11Seal(settings, tokens, logger),
  ),
};

type SealTypes = typeof SEAL_TYPES;

export type SealSettings = {
  [Type in keyof SealTypes]: { readonly type: Type } & NonNullable<ReturnType<SealTypes[Type]["read"]>>;
}[keyof SealTypes];

/** @throws SealSettingError */
export function openSealOf<S extends SealSettings>(settings: S, context: SealContext): Promise<OpenSeal<S>> {
  const { open } = SEAL_TYPES[settings.type] as { open: (...given: unknown[]) => Promise<OpenSeal<S>> };
  return open(settings, context);
}

type OwnKey = keyof typeof SEAL_KEYS;

/** @param blocks nested in the seal's block, for the documentation */
function sealType<Key extends string, Settings>(
  shape: StanzaShape<Key | OwnKey>,
  readSettings: (stanza: Stanza<Key | OwnKey>) => Settings | undefined,
  open: (settings: Settings, context: SealContext) => Promise<OpenSeal<Settings>>,
  blocks: readonly StanzaShape[] = [],
) {
  return {
    shapes: [shape, ...blocks],
    open,
    read: (root: Pick<Stanza<never>, "child">, location: BlockLocation) =>
      root.child(shape, location, (stanza) => {
        const settings = readSettings(stanza);
        readSealKeys(stanza);
        return settings;
      }),
  };
}

/** The caller that selected the block has read these keys; this marks them as known. */
export function readSealKeys(stanza: Stanza<OwnKey>): void {
  stanza.flag("disabled");
  stanza.word("name");
  stanza.integer("priority", { min: 1 });
}
