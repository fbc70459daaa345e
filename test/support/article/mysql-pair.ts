// A MySQL source and its replica behind one DNS name, as a managed database has them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { issue, TestAuthority } from "#test/certificates/test-authority.ts";
import { Mysql } from "#test/databases/mysql.ts";
import { ROOT } from "#test/databases/mysql-family.ts";
import { addAddress, publish } from "./outside-names.ts";

export const HOST = "db.example.com";
/** Another name of the same database. */
export const OTHER_HOST = "moved.example.com";
const DAY_MS = 86_400_000;
const OPTIONS = [
  "--gtid-mode=ON",
  "--enforce-gtid-consistency=ON",
  "--innodb-flush-log-at-trx-commit=1",
  "--sync-binlog=1",
];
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

/** As with RDS, the server sends an intermediate certificate, and the bundle has several roots. */
async function certificateChain(): Promise<
  Record<"certificatePem" | "keyPem" | "issuersPem" | "bundlePem", string>
> {
  const lifetime = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + DAY_MS) };
  const authority = async (subject: string, issuer?: TestAuthority): Promise<TestAuthority> => {
    const wanted = { subject, isCa: true, ...lifetime };
    return new TestAuthority(subject, await (issuer?.issue(wanted) ?? issue(wanted)));
  };
  const [unused, root] = [await authority("CN=unused root"), await authority("CN=root")];
  const intermediate = await authority("CN=intermediate", root);
  const names = [HOST, OTHER_HOST].map((value) => ({ type: "dns" as const, value }));
  const { pem, keyPem } = await intermediate.issue({ subject: `CN=${HOST}`, names, ...lifetime });
  return {
    certificatePem: pem,
    issuersPem: `${intermediate.own.pem}\n${root.own.pem}\n`,
    keyPem,
    bundlePem: `${unused.own.pem}\n${root.own.pem}\n`,
  };
}

export class MysqlPair implements AsyncDisposable {
  readonly caPem: string;
  readonly #source: MysqlHost;
  readonly #replica: MysqlHost;
  #writer: Mysql;

  private constructor(source: MysqlHost, replica: MysqlHost, caPem: string) {
    this.#source = source;
    this.#replica = replica;
    this.#writer = source.mysql;
    this.caPem = caPem;
  }

  static async start(): Promise<MysqlPair> {
    const [source, replica] = await Promise.all([MysqlHost.start(1), MysqlHost.start(2)]);
    const certificate = await certificateChain();
    for (const { mysql } of [source, replica]) {
      await mysql.setIssuers(certificate.issuersPem);
      await mysql.certify(certificate);
    }
    await replica.mysql.query(
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.mysql.port}, SOURCE_SSL = 1,
        SOURCE_USER = '${ROOT.username}', SOURCE_PASSWORD = '${ROOT.password}', SOURCE_AUTO_POSITION = 1`,
    );
    await replica.mysql.query("START REPLICA");
    await replica.mysql.query("SET GLOBAL read_only = ON");
    await publish([HOST], source.address);
    return new MysqlPair(source, replica, certificate.bundlePem);
  }

  /** As the master user, on the server that accepts writes. */
  async execute(statements: readonly string[]): Promise<void> {
    for (const statement of statements) await this.#writer.query(statement);
  }

  async disconnect(user: string): Promise<void> {
    const sessions = await this.#writer.query(
      `SELECT id FROM performance_schema.processlist WHERE user = '${user}'`,
    );
    assert.ok(sessions.length > 0, `${user} has no connection`);
    // A session may have ended in the meantime.
    for (const { id } of sessions) await this.#writer.query(`KILL ${id}`).catch(() => {});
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
    this.#writer = replica;
    await publish([HOST, OTHER_HOST], address);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#source, this.#replica].map((host) => host[Symbol.asyncDispose]()));
  }
}
