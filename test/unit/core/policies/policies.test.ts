import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { policyKey } from "#core/policies/policy-record.ts";
import { removeExpiredPolicies, writePolicy } from "#core/policies/policy-store.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { may, policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

test("root may do everything, and root alone is root", () => {
  const harness = new PolicyHarness();
  const root = harness.aclFor("root");
  assert.equal(root.isRoot, true);
  assert.equal(may(root, "delete", "sys/raw/x", { needsSudo: true, body: { a: 1 } }), true);
  assert.deepEqual(root.capabilities("x"), ["root"]);
  assert.equal(root.mayReachBelow("x/"), true);
});

test("root among other policies gives nothing, and is said aloud", () => {
  const harness = new PolicyHarness();
  const acl = harness.aclFor("default", "root");
  assert.equal(acl.isRoot, false);
  assert.equal(may(acl, "update", "sys/capabilities-self"), false);
  assert.equal(may(acl, "help", "sys/capabilities-self"), true);
  assert.deepEqual(acl.capabilities("x"), ["deny"]);
  assert.equal(acl.mayReachBelow(""), false);
  assert.match(harness.logged.join(), /root policy cannot be combined/);
});

test("an ACL names the policies whose rules decide about a path", () => {
  const harness = new PolicyHarness();
  harness.put("wide", policyText({ "kv/*": "read" }));
  harness.put("near", policyText({ "kv/app/*": "read list" }));
  harness.put("same", policyText({ "kv/app/*": "update" }));
  const acl = harness.aclFor("default", "near", "same", "wide");
  for (const time of [1, 2])
    assert.deepEqual(acl.grantingPolicies?.("kv/app/a"), ["near", "same"], `${time}`);
  assert.deepEqual(acl.grantingPolicies?.("kv/b"), ["wide"]);
  assert.deepEqual(acl.grantingPolicies?.("other"), []);
  assert.deepEqual(harness.aclFor("root").grantingPolicies?.("kv/b"), ["root"]);
});

test("names that no policy has grant nothing", () => {
  const harness = new PolicyHarness();
  assert.equal(may(harness.aclFor("nosuch"), "read", "x"), false);
  assert.equal(may(harness.aclFor(), "read", "x"), false);
  assert.equal(harness.policies.exists("root", "nosuch"), false);
  for (const name of ["default", "root", "response-wrapping"])
    assert.equal(harness.policies.exists("root", name), true);
});

test("a set is compiled once and kept until a policy changes", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "read" }));
  const first = harness.aclFor("a", "default");
  assert.equal(harness.aclFor("a", "default"), first);
  harness.put("b", policyText({ y: "read" }));
  assert.notEqual(harness.aclFor("a", "default"), first);
});

test("a changed and a deleted policy are in effect with the next request", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "read" }));
  assert.equal(may(harness.aclFor("a"), "read", "x"), true);
  harness.put("a", policyText({ x: "list" }));
  assert.equal(may(harness.aclFor("a"), "read", "x"), false);
  const transaction = harness.transaction();
  transaction.delete(policyKey(ROOT_NAMESPACE, "a"));
  harness.commit(transaction);
  assert.equal(may(harness.aclFor("a"), "list", "x/"), false);
});

test("GHSA-mjch: sets whose names would join to one text are kept apart", () => {
  const harness = new PolicyHarness();
  harness.put("a,b", policyText({ one: "read" }));
  harness.put("a", policyText({ two: "read" }));
  harness.put("b", policyText({ three: "read" }));
  for (let round = 0; round < 2; round++) {
    assert.equal(may(harness.aclFor("a,b"), "read", "one"), true);
    assert.equal(may(harness.aclFor("a", "b"), "read", "one"), false);
    assert.equal(may(harness.aclFor("a", "b"), "read", "three"), true);
    assert.equal(may(harness.aclFor("a"), "read", "three"), false);
  }
});

test("a write that a former policy allowed is refused, and other policies do not matter", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "update" }));
  const permitted = (name: string) => {
    harness.aclFor("a", "default", "nosuch");
    const checks = harness.policies.authPreconditions();
    return () => {
      const write = harness.transaction();
      write.put(`logical/root/${name}`, new Uint8Array(1));
      for (const { key, version } of checks) write.require(key, version);
      return harness.commit(write);
    };
  };
  const first = permitted("first");
  harness.put("b", policyText({ x: "deny" }));
  assert.equal(first(), undefined);
  for (const changed of ["a", "nosuch"]) {
    const late = permitted("late");
    harness.put(changed, policyText({ x: "deny" }));
    assert.equal(late(), policyKey(ROOT_NAMESPACE, changed));
  }
  harness.aclFor("root");
  assert.deepEqual(harness.policies.authPreconditions(), []);
});

test("policies of different names are written side by side", () => {
  const harness = new PolicyHarness();
  const writes = ["a", "b"].map((name) => {
    const transaction = harness.transaction();
    const record = { name, text: policyText({ x: "read" }), version: 1, casRequired: false, modifiedAtMs: 0 };
    writePolicy(transaction, ROOT_NAMESPACE, record);
    return transaction;
  });
  for (const write of writes) assert.equal(harness.commit(write), undefined);
});

test("the versions that are given out are never newer than the set they vouch for", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "update" }));
  assert.equal(may(harness.aclFor("a"), "update", "x"), true);
  // Applied, but this thread has not been notified yet.
  harness.put("a", policyText({ x: "deny" }));
  const allowed = may(harness.policies.aclFor("root", ["a"]), "update", "x");
  const [check] = harness.policies.authPreconditions();
  const key = policyKey(ROOT_NAMESPACE, "a");
  assert.ok(!allowed || (check?.version ?? 0) < (harness.store.get(key)?.version ?? 0));
});

test("a set that is compiled while this thread is behind holds what is stored, not what was cached", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "update" }));
  harness.cache.refresh();
  assert.equal(harness.policies.current(ROOT_NAMESPACE, "a")?.text, policyText({ x: "update" }));
  harness.put("a", policyText({ x: "deny" }));
  assert.equal(may(harness.policies.aclFor("root", ["a"]), "update", "x"), false);
});

test("a policy ends when its time has come, and with it what was compiled of it", () => {
  const harness = new PolicyHarness();
  const transaction = harness.transaction();
  const rest = {
    version: 1,
    casRequired: false,
    modifiedAtMs: harness.nowMs,
    expiresAtMs: harness.nowMs + 60_000,
  };
  writePolicy(transaction, ROOT_NAMESPACE, { name: "brief", text: policyText({ x: "read" }), ...rest });
  harness.commit(transaction);
  harness.nowMs += 59_999;
  assert.equal(may(harness.aclFor("brief"), "read", "x"), true);
  assert.equal(harness.policies.exists("root", "brief"), true);
  harness.nowMs += 1;
  assert.equal(may(harness.aclFor("brief"), "read", "x"), false);
  assert.equal(harness.policies.exists("root", "brief"), false);
});

test("ended policies are taken out of storage in bounded steps; one that was renewed meanwhile stays", async () => {
  const harness = new PolicyHarness();
  const write = (name: string, expiresAtMs: number) => {
    const transaction = harness.transaction();
    const rest = { version: 1, casRequired: false, modifiedAtMs: harness.nowMs, expiresAtMs };
    writePolicy(transaction, ROOT_NAMESPACE, { name, text: "", ...rest });
    harness.commit(transaction);
  };
  for (const name of ["a", "b", "c/d", "renewed"]) write(name, harness.nowMs + 1000);
  harness.nowMs += 2000;
  harness.cache.refresh();
  const isValid = (name: string) => harness.policies.current(ROOT_NAMESPACE, name) !== undefined;
  assert.equal(isValid("renewed"), false);
  write("renewed", harness.nowMs + 1000);
  const sweep = async (limit: number) => {
    const transaction = harness.transaction();
    const removed = await removeExpiredPolicies(transaction, ROOT_NAMESPACE, { isValid, limit });
    assert.equal(harness.commit(transaction), undefined);
    return removed;
  };
  assert.equal(await sweep(2), 2);
  assert.equal(await sweep(10), 1);
  assert.deepEqual(harness.store.keysBelow("policy/"), [
    "policy/root/acl/default",
    "policy/root/acl/renewed",
  ]);
});

test("templates are rendered for who asks, and shared sets stay as they are", () => {
  const harness = new PolicyHarness();
  harness.put("own", policyText({ "home/{{identity.entity.name}}/*": "read" }));
  harness.cache.refresh();
  const of = (name: string) => harness.policies.aclFor("root", ["own"], { valueOf: () => name });
  assert.equal(may(of("ann"), "read", "home/ann/x"), true);
  assert.equal(may(of("bob"), "read", "home/ann/x"), false);
  assert.equal(may(harness.policies.aclFor("root", ["own"]), "read", "home/ann/x"), false);
});

test("CVE-2020-10660: a changed identity is judged anew with every request", () => {
  const harness = new PolicyHarness();
  harness.put("own", policyText({ "team/{{identity.entity.metadata.team}}/*": "read" }));
  harness.cache.refresh();
  const inRed = { valueOf: () => "red" };
  const inNone = { valueOf: () => undefined };
  assert.equal(may(harness.policies.aclFor("root", ["own"], inRed), "read", "team/red/x"), true);
  assert.equal(may(harness.policies.aclFor("root", ["own"], inNone), "read", "team/red/x"), false);
});

test("templates are filled in once for each identity, and again when a policy changes", () => {
  const harness = new PolicyHarness();
  harness.put("own", policyText({ "team/{{identity.entity.metadata.team}}/*": "read" }));
  harness.cache.refresh();
  const inRed = { valueOf: () => "red" };
  const acl = harness.policies.aclFor("root", ["own"], inRed);
  assert.equal(harness.policies.aclFor("root", ["own"], inRed), acl);
  harness.put("own", policyText({ "club/{{identity.entity.metadata.team}}/*": "read" }));
  harness.cache.refresh();
  assert.equal(may(harness.policies.aclFor("root", ["own"], inRed), "read", "team/red/x"), false);
  assert.equal(may(harness.policies.aclFor("root", ["own"], inRed), "read", "club/red/x"), true);
});

test("a stored policy that cannot be parsed refuses its holders everything, and the log says which", () => {
  const harness = new PolicyHarness();
  harness.put("broken", 'path "x" { capabilities = ["fly"] }');
  harness.put("fine", policyText({ "*": "read" }));
  assert.equal(may(harness.aclFor("broken", "fine"), "read", "x"), false);
  assert.equal(may(harness.aclFor("fine"), "read", "x"), true);
  assert.match(harness.logged.join(), /cannot parse a stored policy.*broken/);
});

test("more rules than a set may hold refuse everything", () => {
  const harness = new PolicyHarness();
  const text = Array.from({ length: 10_000 }, (_, at) => `path "${at}" {}`).join("\n");
  const names = Array.from({ length: 6 }, (_, at) => `p${at}`);
  for (const name of names) harness.put(name, text);
  harness.put("all", policyText({ "*": "read" }));
  assert.equal(may(harness.aclFor("all", ...names), "read", "x"), false);
  assert.equal(may(harness.aclFor("all", ...names.slice(0, 4)), "read", "x"), true);
});

test("sealing forgets every rule, and while sealed no set is compiled", () => {
  const harness = new PolicyHarness();
  harness.put("a", policyText({ x: "read" }));
  harness.aclFor("a");
  harness.isSealed = true;
  harness.cache.clear();
  assert.throws(() => harness.policies.aclFor("root", ["a"]), /sealed/);
  harness.isSealed = false;
  assert.equal(may(harness.aclFor("a"), "read", "x"), true);
});

function heapAfterCollection(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  return process.memoryUsage().heapUsed;
}

test("CVE-2023-5954: ten thousand different sets and paths do not make memory grow without end", () => {
  const harness = new PolicyHarness();
  for (let at = 0; at < 30; at++) harness.put(`p${at}`, policyText({ [`a${at}/*`]: "read" }));
  const ask = (at: number) => {
    const names = [`p${at % 30}`, `p${(at >> 2) % 30}`, `unknown-${at % 10_000}`];
    return harness.policies.aclFor("root", names).capabilities(`a${at % 30}/${at}`);
  };
  harness.cache.refresh();
  for (let at = 0; at < 20_000; at++) ask(at);
  const before = heapAfterCollection();
  for (let at = 0; at < 60_000; at++) ask(at);
  const grown = heapAfterCollection() - before;
  assert.ok(grown < 16 * 1024 * 1024, `${grown} bytes more than after the first 20,000`);
});

test("the default policy is stored at the start and grants what every client counts on", () => {
  const harness = new PolicyHarness();
  const acl = harness.aclFor("default");
  const grants: [Parameters<typeof may>[1], string][] = [
    ["read", "auth/token/lookup-self"],
    ["update", "auth/token/renew-self"],
    ["update", "auth/token/revoke-self"],
    ["update", "sys/capabilities-self"],
    ["read", "sys/internal/ui/resultant-acl"],
    ["update", "sys/renew"],
    ["update", "sys/leases/renew"],
    ["update", "sys/leases/lookup"],
    ["create", "cubbyhole/a/b"],
    ["read", "cubbyhole/a"],
    ["update", "cubbyhole/a"],
    ["delete", "cubbyhole/a"],
    ["list", "cubbyhole/"],
    ["update", "sys/wrapping/wrap"],
    ["update", "sys/wrapping/lookup"],
    ["update", "sys/wrapping/unwrap"],
    ["update", "sys/tools/hash"],
    ["update", "sys/tools/hash/sha2-256"],
    ["read", "identity/oidc/provider/p/authorize"],
    ["update", "identity/oidc/provider/p/authorize"],
  ];
  for (const [operation, path] of grants)
    assert.equal(may(acl, operation, path), true, `${operation} ${path}`);
  for (const path of [
    "secret/a",
    "sys/mounts",
    "auth/token/create",
    "sys/policies/acl/default",
    "identity/entity/id/1",
  ]) {
    assert.deepEqual(acl.capabilities(path), ["deny"], path);
  }
  assert.ok(acl instanceof CompiledAcl);
  const own = harness.policies.aclFor("root", ["default"], { valueOf: () => "e-1" });
  assert.equal(may(own, "read", "identity/entity/id/e-1"), true);
  assert.equal(may(own, "read", "identity/entity/name/e-1"), true);
});

test("a wrapping token's policy opens its cubbyhole and nothing else", () => {
  const acl = new PolicyHarness().aclFor("response-wrapping");
  assert.equal(may(acl, "read", "cubbyhole/response"), true);
  assert.equal(may(acl, "update", "sys/wrapping/unwrap"), true);
  assert.equal(may(acl, "read", "cubbyhole/other"), false);
});

test("root may subscribe to every event, and a caller with an unreadable policy to none", () => {
  const harness = new PolicyHarness();
  harness.put("unreadable", "broken {");
  assert.deepEqual(
    ["root", "unreadable"].map((name) => harness.aclFor(name).maySubscribe("kv/a", "kv-v1/write")),
    [true, false],
  );
});
