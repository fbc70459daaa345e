// The rules of the accounts contract that need a database's own server: how it picks an account for a login,
// and when it refuses to drop one. `runDatabaseContract` runs them.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { withLease } from "#test/databases/database-lease.ts";
import { skippingPauses } from "#test/databases/skipping-pauses.ts";

export interface Login {
  username: string;
  password: string;
}

type LeaseServer = Parameters<typeof withLease>[0];

export interface AccountRules<S> {
  readonly creation: readonly string[];
  whoAmI(server: S, login: Login): Promise<unknown>;
  /** Creates an administrator with the password `root-pw`. Absent: the server is a fake. */
  createRoot?(server: S, name: string): Promise<unknown>;
  /** Adds a second account of this name, which the server prefers for Coffer's host. Absent: it has none. */
  shadowRoot?(server: S, name: string): Promise<unknown>;
  /** Absent: the database runs no statements, or cannot lock an account. */
  readonly statements?: { readonly withoutEffect?: string; readonly failing: string };
  /** Absent: every account can be dropped. */
  readonly undroppable?: {
    readonly creation: readonly string[];
    /** Coffer's user, which `prepare` creates. Absent: the administrator. */
    readonly user?: string;
    prepare(server: S): Promise<unknown>;
    /** What the account does, after which the server does not drop it. */
    entrench(server: S, login: Login): Promise<unknown>;
    /** The roles that its open sessions can still use. */
    rolesOf?(server: S, login: Login): Promise<unknown[]>;
  };
}

export function testLocking<S extends LeaseServer>(kind: AccountRules<S>, server: () => S): void {
  const { statements } = kind;
  if (statements) {
    test("an account stops working although its revocation statements fail", async () => {
      const role = { creation_statements: kind.creation, revocation_statements: statements.failing };
      await withLease(server(), { role }, async ({ core, login, revoke }) => {
        assert.match(await revoke(), /revocation_statements: .*; the account is locked/s);
        await assert.rejects(kind.whoAmI(server(), login));
        await core.post("database/roles/app", { revocation_statements: "" });
        assert.equal(await revoke(), "revoked");
      });
    });
  }
}

export function testUndroppable<S extends LeaseServer>(kind: AccountRules<S>, server: () => S): void {
  const { undroppable } = kind;
  if (undroppable) {
    test("an account stops working although the server refuses to drop it", async () => {
      await undroppable.prepare(server());
      const role = { creation_statements: undroppable.creation };
      await withLease(server(), { role, user: undroppable.user }, async ({ login, revoke }) => {
        await undroppable.entrench(server(), login);
        assert.notEqual(await revoke(), "revoked");
        await assert.rejects(kind.whoAmI(server(), login), "the revoked account logs in");
        if (undroppable.rolesOf) assert.deepEqual(await undroppable.rolesOf(server(), login), []);
      });
    });
  }
}

export function testRotations<S extends LeaseServer>(kind: AccountRules<S>, server: () => S): void {
  const { createRoot, shadowRoot, statements } = kind;
  if (!createRoot) return;
  const role = { creation_statements: kind.creation };
  const isTypedValid = (username: string): Promise<boolean> =>
    kind.whoAmI(server(), { username, password: "root-pw" }).then(Boolean, () => false);
  const rotate = async (core: TestCore): Promise<number> => {
    const { status } = await skippingPauses(core, core.post("database/rotate-root/db"));
    await core.post("database/reset/db");
    assert.deepEqual((await core.get("database/creds/app")).errors, [], "Coffer is locked out");
    return status;
  };

  for (const [what, user, prepare] of [
    ["", "single", async () => {}],
    [", also of an account that exists at two hosts", "twin", shadowRoot],
  ] as const) {
    if (!prepare) continue;
    test(`a root rotation retires the typed password${what}`, async () => {
      await createRoot(server(), user);
      await prepare(server(), user);
      await withLease(server(), { role, user }, async ({ core }) => {
        assert.deepEqual([await rotate(core), await isTypedValid(user)], [204, false]);
        assert.equal(await rotate(core), 204);
      });
    });
  }

  const root_rotation_statements = statements?.withoutEffect;
  if (root_rotation_statements === undefined) return;
  test("root rotation statements without effect fail, and lock nobody out", async () => {
    await createRoot(server(), "idle");
    await withLease(server(), { role, user: "idle" }, async ({ core }) => {
      await core.node.turns.during(core.stopLeaderTasks());
      await core.post("database/config/db", { root_rotation_statements });
      assert.deepEqual([await rotate(core), await rotate(core)], [409, 409]);
      await core.post("database/config/db", { root_rotation_statements: "" });
      assert.deepEqual([await rotate(core), await isTypedValid("idle")], [204, false]);
    });
  });

  test("a static role keeps its password if its statements have no effect", async () => {
    await createRoot(server(), "robot");
    await withLease(server(), { role }, async ({ core }) => {
      const settings = { db_name: "db", username: "robot", rotation_period: "1h" };
      assert.equal((await core.post("database/static-roles/robot", settings)).status, 204);
      await core.post("database/static-roles/robot", { rotation_statements: root_rotation_statements });
      assert.equal((await skippingPauses(core, core.post("database/rotate-role/robot"))).status, 409);
      assert.equal(
        await kind.whoAmI(server(), (await core.get("database/static-creds/robot")).data),
        "robot",
      );
    });
  });
}
