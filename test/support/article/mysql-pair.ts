// A MySQL source and its replica behind one DNS name, as a managed database has them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { Mysql } from "#test/databases/mysql.ts";
import { ROOT } from "#test/databases/mysql-family.ts";
import { until } from "#test/until.ts";
import { addAddress, publish } from "./outside-names.ts";

export const MYSQL_PASSWORD = "password-of-coffer";
const HOST = "db.example.com";
const OPTIONS = ["--gtid-mode=ON", "--enforce-gtid-consistency=ON"];
/** The replica misses the writes of this time. */
const LAG_MS = 4000;
/** Longer than the deadline of Coffer's statements. */
const SILENCE_MS = 8000;

/** Gives a server an address of its own, with MySQL's standard port. */
class MysqlHost implements AsyncDisposable {
  readonly address: string;
  readonly mysql: Mysql;
  readonly #sockets = new Set<Socket>();
  readonly #listener = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  #isSilent = false;

  private constructor(address: string, mysql: Mysql) {
    this.address = address;
    this.mysql = mysql;
  }

  static async start(id: number): Promise<MysqlHost> {
    const host = new MysqlHost(`10.86.2.${id}`, await Mysql.start(`--server-id=${id}`, ...OPTIONS));
    await addAddress(host.address);
    await once(host.#listener.listen(3306, host.address), "listening");
    // Each server has created its own administrator, which must not be replicated.
    await host.mysql.query("RESET BINARY LOGS AND GTIDS");
    return host;
  }

  /** As when the machine loses power: clients get no response, and their connections stay open. */
  async vanish(): Promise<void> {
    this.#isSilent = true;
    for (const socket of this.#sockets) socket.unpipe();
    await this.mysql.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#listener.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.mysql[Symbol.asyncDispose]();
  }

  #accept(client: Socket): void {
    this.#track(client);
    if (this.#isSilent) return;
    const server = this.#track(connect({ host: "127.0.0.1", port: this.mysql.port, noDelay: true }));
    client.pipe(server).pipe(client);
    client.once("close", () => server.destroy());
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on("error", () => {}).once("close", () => this.#sockets.delete(socket));
  }
}

export class MysqlPair implements AsyncDisposable {
  readonly caPem: string;
  readonly #source: MysqlHost;
  readonly #replica: MysqlHost;

  private constructor(source: MysqlHost, replica: MysqlHost, caPem: string) {
    this.#source = source;
    this.#replica = replica;
    this.caPem = caPem;
  }

  static async start(): Promise<MysqlPair> {
    const [source, replica] = await Promise.all([MysqlHost.start(1), MysqlHost.start(2)]);
    const certificate = await makeSelfSignedCertificate({ names: [HOST], addresses: [] });
    for (const { mysql } of [source, replica]) await mysql.certify(certificate);
    await replica.mysql.query(
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.mysql.port}, SOURCE_SSL = 1,
        SOURCE_USER = '${ROOT.username}', SOURCE_PASSWORD = '${ROOT.password}', SOURCE_AUTO_POSITION = 1`,
    );
    await replica.mysql.query("START REPLICA");
    await replica.mysql.query("SET GLOBAL read_only = ON");
    // The privileges that the guide lists.
    await source.mysql.query(`CREATE USER coffer IDENTIFIED BY '${MYSQL_PASSWORD}' REQUIRE SSL`);
    await source.mysql.query("GRANT CREATE, SELECT, INSERT, UPDATE, DELETE ON vault.* TO coffer");
    await until("replication", async () => (await replica.mysql.users()).includes("coffer"));
    await publish([HOST], source.address);
    return new MysqlPair(source, replica, certificate.certificatePem);
  }

  /** Loses the source, and promotes the replica without the last writes. */
  async failOver(): Promise<void> {
    const { mysql: replica, address } = this.#replica;
    const executed = async (mysql: Mysql): Promise<string> =>
      String((await mysql.query("SELECT @@gtid_executed AS ids"))[0]?.ids);
    const sent = await executed(this.#source.mysql);
    const [waited] = await replica.query(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${sent}', 10) AS timedOut`);
    assert.equal(Number(waited?.timedOut), 0, "the replica does not follow its source");
    await replica.query("STOP REPLICA");
    await delay(LAG_MS);
    assert.notEqual(
      await executed(this.#source.mysql),
      await executed(replica),
      "the replica misses nothing",
    );
    await this.#source.vanish();
    await delay(SILENCE_MS);
    await replica.query("RESET REPLICA ALL");
    await replica.query("SET GLOBAL read_only = OFF");
    await publish([HOST], address);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#source, this.#replica].map((host) => host[Symbol.asyncDispose]()));
  }
}
