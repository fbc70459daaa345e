// <mount>/config: the CA, the first listener and client certificate defaults. The first write creates the CA.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { ignored, integer, seconds } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { OWN, readAuthority, writeAuthority } from "../certificates/authorities.ts";
import { keyType, shapeFor } from "../certificates/certificate-key.ts";
import { type Identity, newAuthority, newServerIdentity } from "../certificates/issue.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { requireHostPort, serverNameFields, warnOfHostNames } from "./listener-fields.ts";
import { readListeners } from "./listener-records.ts";
import { requireFreePorts } from "./shared-ports.ts";

const DEFAULT_ADDRESS = "127.0.0.1:5696";
const MAX_ADDRESSES = 16;
/** Clients do not renew certificates, so Vault's default of one day would lock their volumes. */
const YEAR_SECONDS = 365 * 86_400;

const fields = {
  listen_addrs: setting("addresses", textList("Addresses to listen on, as host:port."), {
    first: [DEFAULT_ADDRESS],
    take: (given) =>
      given.length > MAX_ADDRESSES
        ? throwInvalid(`listen_addrs can have at most ${MAX_ADDRESSES} addresses`)
        : given.map(requireHostPort),
  }),
  ...serverNameFields,
  tls_ca_key_type: setting(
    "caKeyType",
    choice(["ec", "rsa"], 'Key type of the CA that the first write generates: "ec" (default) or "rsa".'),
    {
      first: "ec",
      take: keyType,
    },
  ),
  tls_ca_key_bits: setting("caKeyBits", integer("Key size of the CA. Default: 521 for ec."), {
    first: 521,
  }),
  default_tls_client_key_type: setting(
    "clientKeyType",
    choice(["ec", "rsa"], 'Key type of client certificates: "ec" (default) or "rsa".'),
    { first: "ec", take: keyType },
  ),
  default_tls_client_key_bits: setting(
    "clientKeyBits",
    integer("Key size of client certificates. Default: 521 for ec."),
    { first: 521 },
  ),
  default_tls_client_ttl: setting(
    "clientTtlSeconds",
    seconds("Validity period of client certificates. Default: 1 year."),
    { first: YEAR_SECONDS, take: (given) => given || YEAR_SECONDS },
  ),
  connection_timeout: ignored("Only in old versions of Vault"),
};
type ConfigFields = typeof fields;

export interface Config extends SettingsOf<ConfigFields> {
  /** The server's certificate. */
  readonly identity: Identity;
}

const configSettings = settingsOf(fields);
const configRecord = jsonRecord<Config>("kmip-config", 1);
const KEY = "config";

export const configPath = definePath<KmipMount>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "The default listener and certificate settings.",
  defaults: { listen_addrs: [DEFAULT_ADDRESS] },
  exists: (_mount, { cachedStorage }) => cachedStorage.has(KEY),
  operations: {
    read: reads(showConfig, { summary: "Read the settings." }),
    update: writes(saveConfig, {
      summary: "Update the settings. The first write generates the CA and starts the listener on all nodes.",
    }),
  },
});

/** `undefined`: the mount was never configured. */
export function readConfig(cachedStorage: ReadStorageView): Config | undefined {
  return cachedStorage.read(configRecord, KEY);
}

/** @throws VaultError invalid_request before the first write */
export function requireConfig(cachedStorage: ReadStorageView): Config {
  return readConfig(cachedStorage) ?? throwInvalid("the mount is not configured yet: write its config first");
}

function showConfig(_mount: KmipMount, { cachedStorage }: ReadCall<ConfigFields>): Response | undefined {
  const config = readConfig(cachedStorage);
  return config && { data: configSettings.describe(config) };
}

async function saveConfig(
  mount: KmipMount,
  { cachedStorage, fields: sent, warn }: WriteCall<ConfigFields>,
): Promise<undefined> {
  const before = readConfig(cachedStorage);
  const config = configSettings.after(before ?? defaultsFor(sent), sent);
  warnOfHostNames(config.names, warn);
  const added = config.addresses.filter((address) => !before?.addresses.includes(address));
  await requireFreePorts(
    mount,
    added,
    (await readListeners(cachedStorage)).map(({ address }) => address),
  );
  const shape = shapeFor(config.caKeyType, config.caKeyBits);
  shapeFor(config.clientKeyType, config.clientKeyBits);
  const known = readAuthority(cachedStorage, OWN);
  if (known && (sent.tls_ca_key_type !== undefined || sent.tls_ca_key_bits !== undefined))
    warn(
      "the existing CA keeps its key, because clients trust it; use ca/:name/generate to create another CA",
    );
  const authority = known ?? (await newAuthority(mount, "Coffer KMIP", { shape }));
  if (!known) writeAuthority(cachedStorage, OWN, authority);
  const isSameServer =
    before && JSON.stringify([before.names, before.ips]) === JSON.stringify([config.names, config.ips]);
  const identity = isSameServer
    ? before.identity
    : await newServerIdentity(mount, authority, { names: config.names, addresses: config.ips });
  cachedStorage.write(configRecord, KEY, { ...config, identity });
}

/** The default key sizes depend on the key types. */
function defaultsFor(sent: WriteCall<ConfigFields>["fields"]): SettingsOf<ConfigFields> {
  const bitsOf = (type = "ec"): number => shapeFor(keyType(type), 0).bits;
  return {
    ...configSettings.first,
    caKeyBits: bitsOf(sent.tls_ca_key_type),
    clientKeyBits: bitsOf(sent.default_tls_client_key_type),
  };
}
