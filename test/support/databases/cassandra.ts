// A single Cassandra node, from the libraries that Maven fetches.
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client } from "cassandra-driver";
import { freePort } from "../server/free-port.ts";
import { PrintingProcess } from "../server/printing-process.ts";

const BUILT_IN = { username: "cassandra", password: "cassandra" };
const ROOT = { username: "admin", password: "root-pw" };
const POM = join(import.meta.dirname, "../../compatibility/cassandra/pom.xml");
/** Cassandra 5.0 needs the security manager, which Java 24 removed. */
export const JAVA_17 = globSync("/usr/lib/jvm/java-17-*/bin/java")[0] ?? "java-17";
const OPENED = [
  ...[
    "jdk.internal.misc",
    "jdk.internal.ref",
    "sun.nio.ch",
    "java.io",
    "java.nio",
    "java.net",
    "java.lang",
    "java.lang.reflect",
    "java.util",
    "java.util.concurrent",
    "java.util.concurrent.atomic",
  ].map((name) => `java.base/${name}`),
  "java.rmi/sun.rmi.registry",
  "jdk.management/com.sun.management.internal",
];

export class Cassandra implements AsyncDisposable {
  readonly port: number;
  /** It serves no TLS. */
  readonly caPem = "";
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(folder: string, port: number) {
    this.port = port;
    this.#folder = folder;
    const lib = join(folder, "lib");
    const agent = readdirSync(lib).find((name) => name.startsWith("jamm-"));
    this.#process = new PrintingProcess(JAVA_17, [
      ...["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", `-javaagent:${lib}/${agent}`],
      ...OPENED.map((name) => `--add-opens=${name}=ALL-UNNAMED`),
      `-Dcassandra.config=file://${folder}/cassandra.yaml`,
      `-Dcassandra.storagedir=${folder}/data`,
      "-Dcassandra-foreground=yes",
      "-Dcassandra.skip_wait_for_gossip_to_settle=0",
      "-Dcassandra.superuser_setup_delay_ms=0",
      "-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4",
      // By default, a password can change only every five seconds.
      "-Dcassandra.role_password_update_min_interval_in_ms=0",
      ...["-cp", `${lib}/*`, "org.apache.cassandra.service.CassandraDaemon"],
    ]);
  }

  static async start(): Promise<Cassandra> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-cassandra-"));
    execFileSync("mvn", [
      "-q",
      "-B",
      "-f",
      POM,
      "dependency:copy-dependencies",
      `-DoutputDirectory=${folder}/lib`,
    ]);
    const port = await freePort();
    writeFileSync(join(folder, "cassandra.yaml"), configOf(port));
    const server = new Cassandra(folder, port);
    await server.#process.printed("Startup complete");
    await server.#process.printed("Created default superuser role");
    await server.query(`CREATE USER ${ROOT.username} WITH PASSWORD '${ROOT.password}' SUPERUSER`, BUILT_IN);
    await server.query(`DROP USER ${BUILT_IN.username}`);
    return server;
  }

  get config(): Record<string, string | number> {
    return { plugin_name: "cassandra-database-plugin", hosts: "127.0.0.1", port: this.port, ...ROOT };
  }

  /** @returns the first column */
  async query(text: string, credentials = ROOT): Promise<string[]> {
    const contactPoints = [`127.0.0.1:${this.port}`];
    const client = new Client({
      contactPoints,
      localDataCenter: "datacenter1",
      credentials,
      isMetadataSyncEnabled: false,
    });
    try {
      return ((await client.execute(text)).rows ?? []).map((row) => String(row.values()[0]));
    } finally {
      await client.shutdown();
    }
  }

  async users(): Promise<string[]> {
    return (await this.query("LIST ROLES")).filter((name) => name !== ROOT.username).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Without the caches, a change of an account applies to the next login. */
function configOf(port: number): string {
  return `cluster_name: test
num_tokens: 1
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
commitlog_sync: periodic
commitlog_sync_period: 10000ms
endpoint_snitch: SimpleSnitch
authenticator: PasswordAuthenticator
authorizer: CassandraAuthorizer
roles_validity: 0ms
credentials_validity: 0ms
permissions_validity: 0ms
listen_address: 127.0.0.1
rpc_address: 127.0.0.1
native_transport_port: ${port}
storage_port: ${port + 1}
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters: [{ seeds: "127.0.0.1:${port + 1}" }]
`;
}
