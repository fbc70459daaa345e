// What resources of External Secrets say of names, labels and places: without a cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { selectorQuery, selects } from "#apps/kubernetes/operator/cluster/label-selector.ts";
import type { KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { pushesTo, statusKeyOf } from "#apps/kubernetes/operator/push/push-entries.ts";
import { converted, restored, rewritten } from "#apps/kubernetes/operator/sources/rewrite-keys.ts";

const bytes = (entries: Record<string, string>) =>
  new Map(Object.entries(entries).map(([name, text]) => [name, Buffer.from(text)] as const));
const texts = (data: ReadonlyMap<string, Uint8Array>) =>
  Object.fromEntries([...data].map(([name, one]) => [name, Buffer.from(one).toString()]));

test("several secrets become one, and those with priority win", () => {
  const found = bytes({ "web/db": '{"user":"a","port":1}', "web/api": '{"user":"b"}' });
  const merge = { priority: ["web/api"], conflictPolicy: "Ignore" } as const;
  assert.deepEqual(texts(rewritten(found, [{ merge }])), { user: "b", port: "1" });
  const whole = rewritten(found, [{ merge: { ...merge, strategy: "JSON", into: "all" } }]);
  assert.equal(texts(whole).all, '{"user":"b","port":1}');
  assert.throws(() => rewritten(found, [{ merge: {} }]), /several secrets have user: see conflictPolicy/);
  const absent = { priority: ["web/none"] };
  assert.throws(
    () => rewritten(found, [{ merge: absent }]),
    /priority contains "web\/none", which does not exist/,
  );
  const secret = bytes({ token: "s3cret" });
  assert.throws(
    () => rewritten(secret, [{ merge: {} }]),
    (error: Error) => /"token" is not a JSON object/.test(error.message) && !/s3cret/.test(error.message),
  );
});

test("names that a Secret cannot have are changed, and back", () => {
  assert.equal(converted("web/db é"), "web_db__");
  assert.equal(converted("web/db", "Unicode"), "web_U002f_db");
  assert.equal(restored("web_U002f_db"), "web/db");
});

test("a selector of labels means what Kubernetes says", () => {
  const selector = {
    matchLabels: { team: "shop" },
    matchExpressions: [
      { key: "env", operator: "In", values: ["prod", "test"] },
      { key: "old", operator: "DoesNotExist" },
      { key: "tier", operator: "NotIn", values: ["db"] },
    ],
  } as const;
  assert.equal(selects(selector, { team: "shop", env: "prod" }), true);
  for (const wrong of [{ env: "dev" }, { old: "" }, { tier: "db" }, { team: "bank" }])
    assert.equal(selects(selector, { team: "shop", env: "prod", ...wrong }), false, JSON.stringify(wrong));
  assert.equal(selects({}, {}), true);
  assert.equal(selectorQuery(selector), "team in (shop),env in (prod,test),!old,tier notin (db)");
});

test("a PushSecret sends fields one by one, together, or under other names", () => {
  const store: KubernetesObject = {
    kind: "SecretStore",
    metadata: { name: "coffer", uid: "1", labels: { team: "shop" } },
  };
  const secret = bytes({ DB_USER: "web", DB_PASSWORD: "p", OTHER: "x" });
  const places = (spec: object) =>
    pushesTo(store, { metadata: { name: "p", uid: "2" }, spec }, secret).map(({ entry, data }) => [
      entry.match.secretKey ?? "",
      statusKeyOf(entry),
      [...data.keys()].join(),
    ]);
  const storeRef = { name: "coffer" };
  const match = { regexp: "^DB_" };
  const rewrite = [{ regexp: { source: "^DB_(.*)$", target: "web/$1" } }];
  const user = { match: { secretKey: "DB_USER", remoteRef: { remoteKey: "web/db", property: "user" } } };
  assert.deepEqual(places({ data: [user], dataTo: [{ storeRef, match, rewrite }] }), [
    ["DB_PASSWORD", "web/PASSWORD", "DB_USER,DB_PASSWORD"],
    ["DB_USER", "web/db/user", "DB_USER,DB_PASSWORD,OTHER"],
  ]);
  const together = {
    storeRef: { labelSelector: { matchLabels: { team: "shop" } } },
    match,
    remoteKey: "web/all",
  };
  assert.deepEqual(places({ dataTo: [together] }), [["", "web/all", "DB_USER,DB_PASSWORD"]]);
  assert.deepEqual(places({ dataTo: [{ storeRef: { name: "else" } }] }), []);
  assert.throws(() => places({ data: [user, user] }), /several fields would be sent to "web\/db\/user"/);
});
