// The shared storage backends that a configuration can name, each with its configuration keys, their parser,
// and its open function. Only the selected backend's code is loaded.
import type { StanzaShape } from "#lib/config-reader/key-table.ts";
import type { BlockLocation, Stanza } from "#lib/config-reader/stanza.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import { CONSUL_STORAGE, readConsul } from "./consul/consul-settings.ts";
import { DYNAMODB_STORAGE, readDynamodb } from "./dynamodb/dynamodb-settings.ts";
import { ETCD_STORAGE, readEtcd } from "./etcd/etcd-settings.ts";
import { MYSQL_STORAGE, readMysql } from "./mysql/mysql-settings.ts";
import { AZURE_STORAGE, readAzure } from "./objects/azure-settings.ts";
import { GCS_STORAGE, readGcs } from "./objects/gcs-settings.ts";
import { readS3, S3_STORAGE } from "./objects/s3-settings.ts";
import { POSTGRESQL_STORAGE, readPostgresql } from "./postgresql/postgresql-settings.ts";
import type { COMMON_KEYS } from "./store-keys.ts";
import type { Revealed, StoreAccess } from "./store-settings.ts";
import { throughProxy } from "./through-proxy.ts";

export const STORE_TYPES = {
  postgresql: storeType(POSTGRESQL_STORAGE, readPostgresql, async (settings, { isReadOnly }) =>
    (await import("./postgresql/postgresql-store.ts")).PostgresqlStore.open({ ...settings, isReadOnly }),
  ),
  mysql: storeType(MYSQL_STORAGE, readMysql, async (settings, { isReadOnly }) =>
    (await import("./mysql/mysql-store.ts")).MysqlStore.open({ ...settings, isReadOnly }),
  ),
  etcd: storeType(ETCD_STORAGE, readEtcd, async (settings, access) => {
    const { EtcdStore } = await import("./etcd/etcd-store.ts");
    const addresses =
      settings.discovery === undefined
        ? settings.addresses
        : await (await import("./etcd/discover-etcd.ts")).discoverEtcd(settings.discovery);
    return throughProxy(addresses, access, (proxy) => EtcdStore.open({ ...settings, addresses, proxy }));
  }),
  consul: storeType(CONSUL_STORAGE, readConsul, async (settings, access) => {
    const { ConsulStore } = await import("./consul/consul-store.ts");
    return throughProxy(settings.addresses, access, (proxy) => ConsulStore.open({ ...settings, proxy }));
  }),
  s3: storeType(S3_STORAGE, readS3, async (...given) =>
    (await import("./open-aws-store.ts")).openS3(...given),
  ),
  dynamodb: storeType(DYNAMODB_STORAGE, readDynamodb, async (...given) =>
    (await import("./open-aws-store.ts")).openDynamodb(...given),
  ),
  gcs: storeType(GCS_STORAGE, readGcs, async (...given) =>
    (await import("./objects/open-gcs-store.ts")).openGcsStore(...given),
  ),
  azure: storeType(AZURE_STORAGE, readAzure, async (...given) =>
    (await import("./objects/open-azure-store.ts")).openAzureStore(...given),
  ),
};

type StoreTypes = typeof STORE_TYPES;

export type SharedStoreOptions = {
  [Kind in keyof StoreTypes]: { readonly kind: Kind } & NonNullable<
    ReturnType<StoreTypes[Kind]["readSettings"]>
  >;
}[keyof StoreTypes];

export type SharedStoreSettings = Revealed<SharedStoreOptions>;

/** @throws Error with the store's reason */
export function openSharedStore(settings: SharedStoreSettings, access: StoreAccess): Promise<SharedStore> {
  const { open } = STORE_TYPES[settings.kind] as { open: (...given: unknown[]) => Promise<SharedStore> };
  return open(settings, access);
}

function storeType<Key extends string, Settings>(
  shape: StanzaShape<Key | keyof typeof COMMON_KEYS>,
  readSettings: (stanza: Stanza<Key | keyof typeof COMMON_KEYS>) => Settings | undefined,
  open: (settings: Revealed<Settings>, access: StoreAccess) => Promise<SharedStore>,
) {
  return {
    shape,
    readSettings,
    open,
    /** @param finish reads the keys that all storage backends have */
    read: <T>(
      root: Pick<Stanza<never>, "child">,
      location: BlockLocation,
      finish: (settings: Settings | undefined, stanza: Stanza<keyof typeof COMMON_KEYS>) => T,
    ) => root.child(shape, location, (stanza) => finish(readSettings(stanza), stanza)),
  };
}
