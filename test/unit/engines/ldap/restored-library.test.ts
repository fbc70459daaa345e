// Library accounts of a real directory after a snapshot restore.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { engineCore, restoredEngineCore } from "#test/core-harness/engine-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { stopped } from "#test/databases/postgresql-core.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";

const BASE = "dc=example,dc=org";
const LDIF = `dn: uid=shared1,${BASE}\nobjectClass: inetOrgPerson\nuid: shared1\ncn: shared1\nsn: shared1\n`;

describe("restored LDAP libraries", { skip: slapdMissing() }, () => {
  let slapd: Slapd;
  before(async () => {
    slapd = await Slapd.start(LDIF);
  });
  after(() => slapd[Symbol.asyncDispose]());

  function isPassword(uid: string, password: string): Promise<boolean> {
    const tls = { isUnverified: false, minVersion: "TLSv1.2", maxVersion: "TLSv1.3" } as const;
    const server = { url: slapd.url, startTls: false, tls, connectTimeoutMs: 5000, requestTimeoutMs: 5000 };
    return new MountEgress().withDirectory(server, (directory) =>
      directory.bind(`uid=${uid},${BASE}`, password),
    );
  }

  async function configured(): Promise<TestCore> {
    const core = await engineCore(ldapSecretsEngine, slapd.url);
    await core.post("ldap/config", { ...ADMIN, url: slapd.url, userdn: BASE, userattr: "uid" });
    core.startLeaderTasks();
    return core;
  }

  /** @returns the restored core, once it has applied the passwords of the snapshot for the first time */
  async function restoredFrom(core: TestCore, store: TestCore["store"]): Promise<TestCore> {
    const restored = await restoredEngineCore(core, store);
    restored.startLeaderTasks();
    await restored.node.turns.during(restored.clock.pause(1500));
    return restored;
  }

  test("a restore does not set the password of a check-out that was in progress", async () => {
    const original = await configured();
    await original.post("ldap/library/pending", { service_account_names: "shared1" });
    await original.post("ldap/library/pending/check-out");
    await original.post("ldap/library/pending/check-in");
    const stores: TestCore["store"][] = [];
    let isWatching = true;
    original.node.turns.onTurn(async () => {
      const key = original.store.allKeys("outside/").find((one) => one.includes("/work/"));
      if (isWatching && key) stores.push(original.store.restored());
      await setTimeout(1);
    });
    const { data } = (await original.post("ldap/library/pending/check-out")).body;
    isWatching = false;
    const core = await restoredFrom(original, stores[0] ?? assert.fail("no change was pending"));
    assert.ok(!(await isPassword("shared1", data.password)));
    await stopped(core);
  });

  test("deleting a set right after a restore waits until a later borrower has lost access", async () => {
    const original = await configured();
    await original.post("ldap/library/later", { service_account_names: "shared1" });
    await original.post("ldap/library/later/check-out");
    await original.post("ldap/library/later/check-in");
    const store = original.store.restored();
    const { data } = (await original.post("ldap/library/later/check-out")).body;
    const core = await restoredEngineCore(original, store);
    core.startLeaderTasks();
    assert.equal((await core.delete("ldap/library/later")).status, 204);
    assert.ok(!(await isPassword("shared1", data.password)));
    await stopped(core);
  });

  test("revoking a check-out right after a restore rotates its password", async () => {
    const original = await configured();
    await original.post("ldap/library/restored", { service_account_names: "shared1" });
    const { lease_id, data } = (await original.post("ldap/library/restored/check-out")).body;
    const core = await restoredFrom(original, original.store.restored());
    assert.ok(await isPassword("shared1", data.password));
    assert.equal((await core.post("sys/leases/revoke", { lease_id })).status, 204);
    await core.node.turns.during(core.clock.pause(1500));
    assert.ok(!(await isPassword("shared1", data.password)));
    await stopped(core);
  });
});
