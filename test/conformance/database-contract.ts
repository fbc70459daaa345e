// What every kind of database keeps, by its own server.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { pluginOf } from "#engines/database/plugins/all.ts";
import type { ConnectionDetails, Session } from "#engines/database/plugins/plugin.ts";
import { SessionPool } from "#engines/database/plugins/session-pool.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { withLease } from "#test/databases/database-lease.ts";
import {
  type AccountRules,
  testLocking,
  testRotations,
  testUndroppable,
} from "./accounts-contract-databases.ts";

export interface Server extends AsyncDisposable {
  readonly port: number;
  /** Where it has an HTTP API. */
  readonly origin?: string;
  readonly caPem: string;
  readonly config: Readonly<Record<string, string | number>>;
  users(): Promise<string[]>;
}

export interface Kind extends AccountRules<Server> {
  readonly missing: string | false;
  start(): Promise<Server>;
  /** A creation that its server rejects in the middle, and what takes the rest back. Absent: it makes accounts at one blow. */
  readonly cutShort?: {
    readonly creation: readonly string[];
    readonly rollback: readonly string[];
    readonly details?: ConnectionDetails;
  };
  /** Creates the account `manager` with only the documented privileges. Absent: the server is a fake. */
  createManager?(server: Server): Promise<unknown>;
  /** Makes the account `crowded`, which has no connection left. Absent: the server limits none. */
  crowd?(server: Server): Promise<unknown>;
  /** Makes the account `blind`, which makes accounts and cannot list them. Absent: the server has no such accounts. */
  blind?(server: Server): Promise<unknown>;
  /** Makes the account `watcher`, for which the server is a standby. Absent: a standby takes accounts. */
  watchOnly?(server: Server): Promise<unknown>;
  /** Undoes what `watchOnly` has done to other accounts. */
  endWatch?(server: Server): Promise<unknown>;
  /** Names that the server takes. Absent: all. */
  takes?(name: string): boolean;
  /** Details for TLS that trusts the server's certificate, or nobody's. Absent: TLS is not the driver's. */
  secure?(server: Server, caPem: string): ConnectionDetails;
}

/** Each holds something that ends a quote, a statement or a word somewhere. */
const HOSTILE = [
  `ann"b'c`,
  `x'; DROP ROLE postgres; --`,
  `x"; DROP ROLE postgres; --`,
  "tick`tick",
  "back\\slash\\",
  "$$dollar$q$",
  "{{password}}",
  "/* comment",
  "percent%s",
  "новый пользователь",
];

/** @param more tests of this kind alone, with the same server */
export function runDatabaseContract(name: string, kind: Kind, more?: (server: () => Server) => void): void {
  describe(name, { skip: kind.missing }, () => {
    let server: Server;
    before(async () => {
      server = await kind.start();
    });
    after(() => server[Symbol.asyncDispose]());

    const time = () => ({ signal: AbortSignal.timeout(20_000), remainingMs: () => 20_000 });
    async function ask<T>(
      work: (session: Session) => Promise<T>,
      changes: ConnectionDetails = {},
      password = "root-pw",
    ): Promise<T> {
      const { plugin_name: type, password: _known, ...details } = server.config;
      const plugin = pluginOf(String(type));
      const settings = plugin.settingsOf({ ...details, ...changes });
      const pool = new SessionPool({
        egress: connectOnlyTo([
          ...[0, 1].map((at) => `tcp://127.0.0.1:${server.port + at}`),
          server.origin ?? "",
        ]),
        clock: { wallMs: Date.now, pause: async () => {} },
        connect: (line) => plugin.connect(settings, password, line),
        maxIdle: 1,
        maxLifetimeMs: 0,
      });
      try {
        return await pool.use(time(), work);
      } finally {
        pool.close();
      }
    }
    const accountOf = (username: string, password: string) => ({
      username,
      credential: { password },
      statements: kind.creation.flatMap((one) => (one.startsWith("[") ? (JSON.parse(one) as string[]) : one)),
      rollbackStatements: [],
      untilWallMs: Date.now() + 3_600_000,
    });

    test("an account is made, gets another password and a later end, and is dropped", async () => {
      await ask((session) => session.create(accountOf("ann", "first-pw"), 9000));
      assert.equal(await ask((session) => session.exists("ann")), true);
      assert.equal(await kind.whoAmI(server, { username: "ann", password: "first-pw" }), "ann");
      const change = { username: "ann", credential: { password: "second-pw" }, statements: [] };
      await ask(async (session) => session.setCredential(change, 9000));
      await ask(async (session) => session.setCredential(change, 9000));
      assert.equal(await kind.whoAmI(server, { username: "ann", password: "second-pw" }), "ann");
      await assert.rejects(kind.whoAmI(server, { username: "ann", password: "first-pw" }));
      await ask((session) =>
        session.extend({ username: "ann", statements: [], untilWallMs: Date.now() + 7_200_000 }, 9000),
      );
      await ask(async (session) => void (await session.drop("ann", [], 9000)));
      assert.equal(await ask((session) => session.exists("ann")), false);
      await ask(async (session) => void (await session.drop("ann", [], 9000)));
    });

    test("CVE-2026-39946, D3: names and passwords cannot break out of a statement", async () => {
      const names = HOSTILE.filter((text) => kind.takes?.(text) ?? true);
      for (const [at, username] of names.entries()) {
        const password = names.at(at - 1) ?? "";
        await ask((session) => session.create(accountOf(username, password), 9000));
        assert.equal(await kind.whoAmI(server, { username, password }), username);
        assert.deepEqual(await server.users(), [username]);
        await ask(async (session) => void (await session.drop(username, [], 9000)));
      }
      assert.deepEqual(await server.users(), []);
    });

    test("accounts are made and dropped side by side", async () => {
      const names = Array.from({ length: 12 }, (_, at) => `worker${at}`);
      await Promise.all(
        names.map((each) => ask((session) => session.create(accountOf(each, "any-pw"), 9000))),
      );
      assert.deepEqual(await server.users(), names.toSorted());
      const listed = new Set(await ask(async (session) => session.names?.()));
      assert.deepEqual(
        names.filter((each) => !listed.has(each)),
        [],
        "the server's list has them all",
      );
      await Promise.all(
        names.map((each) => ask(async (session) => void (await session.drop(each, [], 9000)))),
      );
      assert.deepEqual(await server.users(), []);
    });

    const { cutShort } = kind;
    if (cutShort) {
      test("a creation that is rejected in the middle is taken back by the role's own statements", async () => {
        const { creation, rollback, details } = cutShort;
        const wish = { ...accountOf("half", "pw"), statements: creation, rollbackStatements: rollback };
        const create = () => ask((session) => session.create(wish, 9000), details);
        await assert.rejects(create, { rejection: "half done" });
        assert.deepEqual(await server.users(), []);
        await assert.rejects(create, { rejection: "half done" });
      });
    }

    test("a name that is taken is left alone", async () => {
      await ask((session) => session.create(accountOf("bob", "his own"), 9000));
      await assert.rejects(
        ask((session) => session.create(accountOf("bob", "another"), 9000)),
        { rejection: "taken" },
      );
      assert.equal(await kind.whoAmI(server, { username: "bob", password: "his own" }), "bob");
      await ask(async (session) => void (await session.drop("bob", [], 9000)));
    });

    test("a revoked account cannot log in, with only the documented privileges", async () => {
      await kind.createManager?.(server);
      const role = { creation_statements: kind.creation };
      await withLease(server, { role, user: kind.createManager && "manager" }, async ({ login, revoke }) => {
        assert.equal(await kind.whoAmI(server, login), login.username);
        assert.equal(await revoke(), "revoked");
        await assert.rejects(kind.whoAmI(server, login));
      });
      await ask(async (session) => void (await session.drop("manager", [], 9000)));
    });

    const { blind } = kind;
    if (blind) {
      test("an account is dropped by one that cannot list accounts, also when it is gone", async () => {
        await blind(server);
        const wish = { ...accountOf("eve", "pw"), statements: ["CREATE USER '{{name}}'@'%'"] };
        await ask((session) => session.create(wish, 9000), { username: "blind" });
        for (let times = 0; times < 2; times++) {
          await ask(async (session) => void (await session.drop("eve", [], 9000, { scopes: ["%"] })), {
            username: "blind",
          });
          assert.deepEqual(await server.users(), ["blind"]);
        }
        await ask(async (session) => void (await session.drop("blind", [], 9000)));
      });
    }

    const { crowd } = kind;
    if (crowd) {
      test("a server without a free connection counts as unreachable", async () => {
        await crowd(server);
        const login = ask(async () => {}, { username: "crowded" });
        await assert.rejects(login, { name: "EgressError", failure: "unreachable" });
        await ask(async (session) => void (await session.drop("crowded", [], 9000)));
      });
    }

    const { watchOnly } = kind;
    if (watchOnly) {
      test("a standby has rejected nothing", async () => {
        await watchOnly(server);
        const made = ask((session) => session.create(accountOf("eve", "pw"), 9000), { username: "watcher" });
        await assert.rejects(made, { name: "EgressError", failure: "busy" });
        await ask(async (session) => void (await session.drop("watcher", [], 9000)));
        await kind.endWatch?.(server);
      });
    }

    test("a wrong password, address or certificate is said in a sentence that names the field", async () => {
      const nothing = async () => {};
      await assert.rejects(ask(nothing, {}, "wrong-pw"), (error: Error) => {
        assert.match(error.message, /^username, password: the server rejected the login: /);
        assert.doesNotMatch(error.message, /wrong-pw/);
        return true;
      });
      const { secure } = kind;
      if (!secure) return;
      await ask(nothing, secure(server, server.caPem));
      await assert.rejects(ask(nothing, secure(server, "")), (error: Error) => {
        assert.ok(error instanceof EgressError, String(error));
        assert.equal(error.failure, "untrusted");
        assert.match(
          error.message,
          /^(?:tls_ca|ca_cert): the certificate of 127\.0\.0\.1:\d+ is self-signed/,
        );
        return true;
      });
    });

    testLocking(kind, () => server);
    more?.(() => server);
    // Last, because they leave accounts behind.
    testRotations(kind, () => server);
    testUndroppable(kind, () => server);
  });
}
