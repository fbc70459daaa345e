// Tokens and leases that are too large for one log entry together are revoked in several.
import assert from "node:assert/strict";
import { test } from "node:test";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Proposal } from "#storage/consensus.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const MAX_ENTRY_BYTES = 1024 * 1024;
const COUNT = 30;
const LARGE = "x".repeat(50_000);

function bytesOf({ writes }: Proposal): number {
  return writes.reduce((bytes, { key, value }) => bytes + key.length + (value?.length ?? 0), 0);
}

/** @returns the proposals that were made until no key with `prefix` was left */
async function proposalsOf(core: TestCore, prefix: string, start: () => unknown): Promise<Proposal[]> {
  const proposals: Proposal[] = [];
  core.consensus.intercept((proposal) => void proposals.push(proposal));
  const started = start();
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys(prefix).length === 0, "everything is revoked");
  await started;
  await core.node.turns.during(core.stopLeaderTasks());
  return proposals;
}

async function assertRevokedInSteps(...given: Parameters<typeof proposalsOf>): Promise<void> {
  const largest = Math.max(...(await proposalsOf(...given)).map(bytesOf));
  assert.ok(largest < MAX_ENTRY_BYTES, `a proposal has ${largest} bytes`);
}

async function addLargeLeases(core: TestCore, tokenOf: () => string | Promise<string>): Promise<void> {
  for (let count = 0; count < COUNT; count++) {
    await core.post("app/roles/r", { account: `${count}${LARGE}` });
    assert.equal((await core.get("app/creds/r", await tokenOf())).status, 200);
  }
}

async function withLargeChildren(): Promise<{ core: TestCore; parent: string; children: string[] }> {
  const { core } = await accountsCore();
  const parent = await childOf(core, { policies: ["default"], ttl: "1h" });
  const children: string[] = [];
  for (let count = 0; count < COUNT; count++)
    children.push(await childOf(core, { ttl: "10s", meta: { a: LARGE } }, parent));
  return { core, parent, children };
}

test("large leases expire together", async () => {
  const { core } = await accountsCore();
  await addLargeLeases(core, () => core.rootToken);
  await assertRevokedInSteps(core, "lease/", () => core.clock.advanceSeconds(601));
});

test("large leases are revoked by their prefix", async () => {
  const { core } = await accountsCore();
  await addLargeLeases(core, () => core.rootToken);
  await assertRevokedInSteps(core, "lease/", () => core.post("sys/leases/revoke-prefix/app", {}));
});

test("large leases are revoked with their token", async () => {
  const { core } = await accountsCore();
  const token = await childOf(core, { policies: ["default"] });
  await addLargeLeases(core, () => token);
  await assertRevokedInSteps(core, "lease/", () => core.post("auth/token/revoke", { token }));
});

test("the leases of many tokens are revoked with their parent", async () => {
  const { core } = await accountsCore();
  const token = await childOf(core, { policies: ["default"] });
  await addLargeLeases(core, () => childOf(core, {}, token));
  await assertRevokedInSteps(core, "lease/", () => core.post("auth/token/revoke", { token }));
});

test("large tokens with children expire together", async () => {
  const { core, children } = await withLargeChildren();
  for (const child of children) await core.get("app/notes/any", await childOf(core, { ttl: "1h" }, child));
  await assertRevokedInSteps(core, "lease/", () => core.clock.advanceSeconds(11));
});

test("large tokens become orphans", async () => {
  const { core, parent: token } = await withLargeChildren();
  await core.get("app/notes/any", token);
  await assertRevokedInSteps(core, "lease/", () => core.post("auth/token/revoke-orphan", { token }));
});

test("the revocation of a token that fills a log entry may exceed the limit", async () => {
  const { core } = await accountsCore();
  const meta = { a: "x".repeat(MAX_ENTRY_BYTES) };
  const token = await childOf(core, { policies: ["default"], ttl: "10s", meta });
  await core.get("app/notes/any", await childOf(core, { ttl: "1h" }, token));
  const proposals = await proposalsOf(core, "lease/", () => core.clock.advanceSeconds(11));
  const large = proposals.find((proposal) => bytesOf(proposal) > MAX_ENTRY_BYTES);
  assert.ok(large?.extraBytes);
});

test("a lease whose revocation is rejected does not keep others from expiring", async (t) => {
  const { core } = await accountsCore();
  const { lease_id: rejected } = (await core.get("app/notes/rejected")).body;
  await core.get("app/notes/other");
  const { leases } = core.thread.effectServices;
  const expire = leases.expire.bind(leases);
  t.mock.method(leases, "expire", (...[transaction, due]: Parameters<typeof expire>) => {
    if (due.some(({ id }) => id === rejected)) throw new VaultError("too_large", "the write is too large");
    return expire(transaction, due);
  });
  core.clock.advanceSeconds(601);
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("lease/").length === 1, "the other lease has expired");
  await core.node.turns.during(core.stopLeaderTasks());
});
