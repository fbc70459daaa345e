// Policies decide which callers may be told of an event.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mayReceive } from "#core/events/event-page.ts";
import { aclIn } from "#core/model/acl-of-other-namespace.ts";
import { aclOf } from "#test/policies/acl-of.ts";

/** Types that a caller with these rules for `secret/data/app` hears of there. */
function heard(rule: string, more = ""): string[] {
  const acl = aclOf(`path "secret/data/app" { ${rule} }\n${more}`);
  return ["kv-v2/data-write", "kv-v2/data-delete"].filter((type) =>
    mayReceive({ type, namespace: "root", dataPath: "secret/data/app" }, acl),
  );
}

const ALL = ["kv-v2/data-write", "kv-v2/data-delete"];
const WRITES = 'subscribe_event_types = ["kv-v2/data-write"]';

test("policies written for Vault: subscribe and list, with types of events", () => {
  assert.deepEqual(heard(`capabilities = ["list", "subscribe"] subscribe_event_types = ["*"]`), ALL);
  assert.deepEqual(heard(`capabilities = ["list", "subscribe"] ${WRITES}`), ["kv-v2/data-write"]);
  assert.deepEqual(heard(`capabilities = ["subscribe"] ${WRITES}`), []);
  assert.deepEqual(heard(`capabilities = ["list", "subscribe"]`), []);
});

test("read access includes change events, unless the policy names types", () => {
  assert.deepEqual(heard(`capabilities = ["read"]`), ALL);
  assert.deepEqual(heard(`capabilities = ["read", "subscribe"] ${WRITES}`), ["kv-v2/data-write"]);
  assert.deepEqual(heard(`capabilities = ["list", "update"]`), []);
});

test("a deny counts, and so does all that a policy demands of a read", () => {
  assert.deepEqual(heard(`capabilities = ["deny", "subscribe"] ${WRITES}`), []);
  assert.deepEqual(heard(`capabilities = ["deny"]`, 'path "secret/*" { capabilities = ["read"] }'), []);
  assert.deepEqual(heard(`capabilities = ["read"] min_wrapping_ttl = "1m"`), []);
  assert.deepEqual(heard(`capabilities = ["read"] required_parameters = ["version"]`), []);
});

test("permissions for a path count in their own namespace and below, not for the same path elsewhere", () => {
  const rules =
    'path "secret/*" { capabilities = ["read"] } path "team/secret/*" { capabilities = ["read"] }';
  const heardBy = (own: string): string[] => {
    const acl = aclIn(aclOf(rules), own, "");
    const note = { type: "kv-v2/data-write", dataPath: "secret/data/app" };
    return ["root", "team", "team/team", "other"].filter((namespace) =>
      mayReceive({ ...note, namespace }, acl),
    );
  };
  assert.deepEqual(heardBy(""), ["root", "team"]);
  assert.deepEqual(heardBy("team/"), ["team", "team/team"]);
  assert.deepEqual(heardBy("other/"), ["other"]);
});

test("reading is not enough where a read needs sudo", () => {
  const knows = (words: string, type: string, dataPath: string): boolean =>
    mayReceive({ type, namespace: "root", dataPath }, aclOf(`path "sys/*" { capabilities = [${words}] }`));
  assert.equal(knows('"read"', "policy/write", "sys/policies/acl/app"), true);
  for (const [type, path] of [
    ["lease/revoke", "sys/leases/revoke"],
    ["auth/enable", "sys/auth/people"],
    ["mount/move", "sys/remount"],
  ] as const) {
    assert.equal(knows('"read"', type, path), false, type);
    assert.equal(knows('"read", "sudo"', type, path), true, type);
  }
});

test("matching the event types of a rule is limited", () => {
  const types = Array(2000).fill('"*x*"').join(",");
  const rule = `path "secret/*" { capabilities = ["read", "subscribe"]\nsubscribe_event_types = [${types}] }`;
  const note = { type: "a".repeat(4000), namespace: "root", dataPath: "secret/a" };
  assert.throws(() => mayReceive(note, aclOf(rule)), /subscribe_event_types exceeds the limit/);
});
