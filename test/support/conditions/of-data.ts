// Conditions of stored data, on one node.
import assert from "node:assert/strict";
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { FakedClocks } from "#test/cluster/faked-clocks.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { Postgresql } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";
import type { Trials } from "./trial.ts";
import { HealthyWorld, SCHEDULE } from "./world.ts";

export function startOneNode(): Promise<HealthyWorld> {
  return new HealthyWorld().start({ nodes: 1 });
}

export const OF_DATA: Trials<HealthyWorld> = {
  async "certificate-expiring"({ root }) {
    (await root.put("/v1/sys/mounts/pki", { type: "pki" })).expect(204);
    const issuer = { common_name: "a", key_type: "ec", ttl: "240h", not_before_duration: "2400h" };
    (await root.put("/v1/pki/root/generate/internal", { ...issuer, issuer_name: "old" })).expect(200);
    return {
      expected: { mount: "pki/", subject: "old" },
      async remedy() {
        // As short-lived as the first, but new.
        (await root.put("/v1/pki/root/rotate/internal", { ...issuer, not_before_duration: "1s" })).expect(
          200,
        );
        (await root.delete("/v1/pki/issuer/old")).expect(200, 204);
      },
    };
  },
  async "no-snapshots"({ root, schedule }) {
    (await root.delete(SCHEDULE)).expect(204);
    return { remedy: () => root.put(SCHEDULE, schedule) };
  },
  async "snapshot-failing"({ root, schedule }) {
    (await root.put(SCHEDULE, { ...schedule, local_max_space: 1 })).expect(204);
    return { expected: { subject: "daily" }, remedy: () => root.put(SCHEDULE, schedule) };
  },
  async "integrity-check-failed"(world) {
    const { root, schedule, backups } = world;
    const snapshots = (): string[] => readdirSync(backups).filter((name) => name.endsWith(".snap"));
    const newest = async (): Promise<string> =>
      (await root.get(SCHEDULE.replace("config", "status"))).data.last_snapshot_url;
    const before = await until("a snapshot", async () => (await newest()) || undefined);
    for (const name of snapshots()) rmSync(join(backups, name));
    assert.equal((await world.run("operator verify")).code, 1);
    return {
      async remedy() {
        (await root.put(SCHEDULE, schedule)).expect(204);
        await until("another snapshot", async () => (await newest()) !== before);
        assert.notEqual((await world.run("operator verify")).code, 1);
      },
    };
  },
  async "work-paused"({ root }) {
    (await root.put("/v1/sys/leases/pause", {})).expect(200);
    return { remedy: async () => (await root.delete("/v1/sys/leases/pause")).expect(204) };
  },
  async "on-hold"(world) {
    await using original = await startOneNode();
    const file = join(world.folder, "other.snap");
    assert.equal((await original.run(`operator raft snapshot save ${file}`)).code, 0);
    assert.equal((await world.run(`operator raft snapshot restore -force ${file}`)).code, 0);
    world.cluster.rootToken = original.cluster.rootToken;
    return {
      async remedy() {
        await writeUntilTaken(world.root, "/v1/sys/leases/release", {});
        await writeUntilTaken(world.root, SCHEDULE, world.schedule);
      },
    };
  },
};

export class DatabaseWorld extends HealthyWorld {
  readonly #clocks = new FakedClocks(this.folder);
  #aheadSeconds = 0;
  database = undefined as unknown as Postgresql;

  static async start(): Promise<DatabaseWorld> {
    const world = new DatabaseWorld();
    world.database = world.parts.use(await Postgresql.start());
    await world.start({ nodes: 1, envOf: (name) => world.#clocks.environment(name) });
    await world.database.query("CREATE ROLE app LOGIN; CREATE ROLE vault LOGIN SUPERUSER PASSWORD 'first'");
    const connection = { ...world.database.config, username: "vault", password: "first", allowed_roles: "*" };
    (await world.root.put("/v1/sys/mounts/db", { type: "database" })).expect(204);
    (await world.root.put("/v1/db/config/shop", connection)).expect(200, 204);
    return world;
  }

  /** The only clock is the majority, so its step counts against every TTL. */
  skip(seconds: number): void {
    this.#aheadSeconds += seconds;
    this.#clocks.set("node1", this.#aheadSeconds);
  }

  async lease(revocation_statements: string): Promise<void> {
    const creation_statements = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`;
    const role = { db_name: "shop", creation_statements, revocation_statements, default_ttl: "1m" };
    (await this.root.put("/v1/db/roles/reader", role)).expect(200, 204);
    (await this.root.get("/v1/db/creds/reader")).expect(200);
  }
}

const DROP = 'DROP ROLE "{{name}}"';
/** The longest pause between two attempts to reach a server. */
const RETRY_MS = 60_000;

export const OF_DATABASES: Trials<DatabaseWorld> = {
  async "requests-failing"(world) {
    const { root, database } = world;
    await world.lease(DROP);
    await database.kill();
    return {
      expected: { mount: "db/", subject: "creds/reader" },
      keep: () => root.get("/v1/db/creds/reader"),
      async remedy() {
        await database.startAgain();
        await until("new credentials", async () => (await root.get("/v1/db/creds/reader")).expect(200));
        for (let count = 0; count < 20; count++) await root.get("/v1/db/creds/reader");
      },
    };
  },
  async "revocations-overdue"(world) {
    await world.lease(DROP);
    await world.database.kill();
    return {
      expected: { mount: "db/" },
      keep: () => world.skip(20),
      remedy: () => world.database.startAgain(),
      lingersMs: RETRY_MS,
    };
  },
  async "leases-irrevocable"(world) {
    await world.lease(`SELECT missing(); ${DROP}`);
    const { cluster, root, database } = world;
    for (let rejections = 1; rejections <= 6; rejections++) {
      world.skip(700);
      await cluster.node(0).printed(new RegExp(`could not revoke a lease.*refusals=${rejections}`));
    }
    return {
      async remedy() {
        await database.query("CREATE FUNCTION missing() RETURNS int RETURN 1");
        (await root.put("/v1/sys/leases/tidy")).expect(200, 202, 204);
      },
    };
  },
  async "rotation-failing"(world) {
    const { root } = world;
    const role = { db_name: "shop", username: "app", rotation_period: "1h" };
    (await root.put("/v1/db/static-roles/app", role)).expect(200, 204);
    const withStatement = (rotation_statements: string) =>
      root.put("/v1/db/static-roles/app", { ...role, rotation_statements });
    await withStatement("ALTER ROLE misspelled PASSWORD '{{password}}'");
    world.skip(3700);
    return {
      expected: { mount: "db/" },
      async remedy() {
        await withStatement("ALTER ROLE app PASSWORD '{{password}}'");
        await root.put("/v1/db/rotate-role/app");
      },
    };
  },
  async "previous-password"(world) {
    const { root, database } = world;
    (await root.put("/v1/db/rotate-root/shop")).expect(204);
    // As after a restore of the database.
    await database.query("ALTER ROLE vault PASSWORD 'first'");
    await world.run("operator verify");
    return {
      expected: { mount: "db/", subject: "shop" },
      remedy: () => root.put("/v1/db/config/shop", { password: "first" }),
    };
  },
};
