import assert from "node:assert/strict";
import { test } from "node:test";
import { Transaction } from "#core/state/transaction.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { mountsCore } from "./stage/mounts-core.ts";

test("a mount that was enabled without options shows an empty map of them, as clients with strict types expect", async () => {
  const { core } = await mountsCore();
  for (const [path, type] of [
    ["mounts/plain", "kv"],
    ["mounts/ciphers", "transit"],
    ["auth/staff", "userpass"],
  ]) {
    assert.equal((await core.post(`sys/${path}`, { type })).status, 204);
    assert.deepEqual((await core.get(`sys/${path}`)).data.options, {});
  }
});

test("an engine may be mounted at root/, as in Vault", async () => {
  const { core } = await mountsCore();
  assert.equal((await core.post("sys/mounts/root", { type: "kv" })).status, 204);
  assert.equal((await core.post("root/secret", { hello: "world" })).status, 204);
  assert.deepEqual((await core.get("root/secret")).data, { hello: "world" });
});

test("an auth method is seen at sys/mounts/auth/… as at sys/auth/…: Go's client and Terraform look for it there", async () => {
  const { core } = await mountsCore();
  const seen = await core.get("sys/mounts/auth/people");
  assert.equal(seen.status, 200);
  assert.equal(seen.data.type, "userpass");
  assert.deepEqual(seen.data, (await core.get("sys/auth/people")).data);
});

test("a mount that is not there is rejected in the words by which Terraform drops it from its state", async () => {
  const { core } = await mountsCore();
  for (const [path, rejection] of [
    ["sys/mounts/none", "No secret engine mount at none/"],
    ["sys/mounts/auth/none", "No secret engine mount at auth/none/"],
    ["sys/auth/none", "No auth engine at none/"],
  ] as const) {
    const { status, errors } = await core.get(path);
    assert.equal(status, 400);
    assert.deepEqual(errors, [rejection]);
  }
});

test("kv under its former name keeps that name: Terraform would mount it again each time, and its secrets would be lost", async () => {
  const { core } = await mountsCore();
  assert.equal((await core.post("sys/mounts/old", { type: "generic" })).status, 204);
  assert.equal((await core.get("sys/mounts/old")).data.type, "generic");
  assert.equal((await core.post("old/secret", { hello: "world" })).status, 204);
  assert.deepEqual((await core.get("old/secret")).data, { hello: "world" });
  const versioned = await core.post("sys/mounts/new", { type: "generic", options: { version: "2" } });
  assert.deepEqual(versioned.errors, ['secrets engine "generic" does not allow setting a version']);
});

test("Vault features that Coffer lacks are rejected by name", async () => {
  const { core } = await mountsCore();
  for (const [path, type, hint] of [
    ["auth", "kerberos", ": register HashiCorp's vault-plugin-auth-kerberos first (vault plugin register)"],
    ["mounts", "transform", " is not supported by Coffer yet"],
  ]) {
    const { status, errors } = await core.post(`sys/${path}/here`, { type });
    assert.deepEqual([status, errors], [400, [`plugin not found in the catalog: ${type}${hint}`]]);
  }
});

test("mounts are made side by side, unless one would lie below the other", async () => {
  const { core } = await mountsCore();
  const { mounts, barrier } = core.thread;
  const added = async (path: string) => {
    const transaction = new Transaction({ store: core.store, barrier, nowMs: 1 });
    await mounts.add(transaction, ROOT_NAMESPACE, { path, kind: "secret", type: "kv" });
    return transaction.proposal({ origin: 1, sequence: 1, sentAtMs: 1 });
  };
  /** Whether the second one must be decided again once the first one is committed. */
  const conflict = async ([first, second]: readonly [string, string]) => {
    const written = (await added(first)).writes.map(({ key }) => key);
    return (await added(second)).checks.some(({ key }) => written.includes(key));
  };
  for (const free of [
    ["a/", "b/"],
    ["a/b/", "a/c/"],
    ["a/b/", "ab/"],
  ] as const)
    assert.equal(await conflict(free), false);
  for (const taken of [
    ["a/", "a/"],
    ["a/", "a/b/"],
    ["a/b/", "a/"],
    ["a/b/c/", "a/"],
    ["a/b/c/", "a/b/"],
  ] as const)
    assert.equal(await conflict(taken), true, `${taken}`);
});

test("disabling a mount whose data cannot be deleted yet says where to find the reason", async () => {
  const { core } = await mountsCore();
  const { warnings } = await core.delete("sys/mounts/kv");
  assert.match(warnings.join(), /still being deleted.* logged on the active node/);
});
