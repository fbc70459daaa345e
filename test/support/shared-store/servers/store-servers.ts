// The stores that nodes can share, by the names that the configuration gives them. `mariadb` is `mysql` on MariaDB.
import { consulMissing, etcdMissing, KeyValueServer } from "../../databases/key-value-stores.ts";
import { Mariadb, mariadbMissing } from "../../databases/mariadb.ts";
import { Mysql, mysqlMissing } from "../../databases/mysql.ts";
import { Postgresql, postgresqlMissing } from "../../databases/postgresql.ts";
import { KEYS, makeBucket, minioMissing, REGION, startMinio } from "../../object-stores/minio.ts";
import { emulatorMissing, startEmulator } from "./cloud-emulators.ts";
import { limitedEtcd } from "./limited-etcd.ts";
import { onSmallDisk, type StoreServer } from "./store-server.ts";

export interface StoreKind {
  /** For node:test: false, or why it cannot be started. */
  readonly missing: () => string | false;
  readonly start: () => Promise<StoreServer>;
}

export const STORES = {
  postgresql: {
    missing: postgresqlMissing,
    start: () =>
      onSmallDisk(
        () => Postgresql.start(),
        (port) =>
          block("postgresql", [`connection_url = "postgres://postgres:root-pw@127.0.0.1:${port}/postgres"`]),
      ),
  },
  // With a binary log, MySQL waits for room or exits instead of reporting a full disk.
  mysql: { missing: mysqlMissing, start: () => onSmallDisk(() => Mysql.start("--skip-log-bin"), mysqlBlock) },
  mariadb: { missing: mariadbMissing, start: () => onSmallDisk(() => Mariadb.start(), mysqlBlock) },
  etcd: {
    missing: etcdMissing,
    start: () => limitedEtcd((port) => block("etcd", [`address = "http://127.0.0.1:${port}"`])),
  },
  consul: {
    missing: consulMissing,
    start: () =>
      onSmallDisk(
        () => KeyValueServer.consul(),
        (port) => block("consul", [`address = "127.0.0.1:${port}"`]),
      ),
  },
  s3: {
    missing: minioMissing,
    start: () =>
      onSmallDisk(
        async () => {
          const server = await startMinio();
          await makeBucket(server, "coffer");
          return server;
        },
        (port) =>
          block("s3", [
            'bucket = "coffer"',
            `region = "${REGION}"`,
            `endpoint = "http://127.0.0.1:${port}"`,
            "s3_force_path_style = true",
            `access_key = "${KEYS.accessKeyId}"`,
            `secret_key = "${KEYS.secretAccessKey}"`,
          ]),
      ),
  },
  dynamodb: { missing: emulatorMissing("dynamodb"), start: () => startEmulator("dynamodb") },
  gcs: { missing: emulatorMissing("gcs"), start: () => startEmulator("gcs") },
  azure: { missing: emulatorMissing("azure"), start: () => startEmulator("azure") },
} satisfies Record<string, StoreKind>;

export type StoreName = keyof typeof STORES;
export const STORE_NAMES = Object.keys(STORES) as StoreName[];

function mysqlBlock(port: number): string {
  const login = ['username = "admin"', 'password = "root-pw"', "plaintext_connection_allowed = true"];
  return block("mysql", [`address = "127.0.0.1:${port}"`, ...login]);
}

function block(type: string, lines: readonly string[]): string {
  return `storage "${type}" {\n  ${lines.join("\n  ")}\n}`;
}
