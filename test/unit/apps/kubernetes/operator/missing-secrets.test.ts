// What an ExternalSecret makes of secrets that were deleted on the server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "#test/until.ts";
import { OperatorStage, RESOURCES, SECRETS } from "./operator-stage.ts";

const extract = (key: string) => ({ extract: { key } });

test("a Secret loses the fields of a deleted secret, and is deleted only with the last one", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets } = stage;
  const target = (deletionPolicy: string) => ({ target: { deletionPolicy } });
  secrets.secrets.set("one", { a: "1" });
  secrets.secrets.set("two", { b: "2" });
  const dataFrom = [extract("one"), extract("two")];
  const data = [{ secretKey: "c", remoteRef: { key: "two", property: "b" } }];
  for (const policy of ["Delete", "Merge", "Retain"])
    stage.addResource(policy.toLowerCase(), { dataFrom, data, ...target(policy) });
  const shows = (name: string, fields: string | undefined) =>
    until(`${name} with ${fields}`, () => {
      const shown = cluster.objects.get(`${SECRETS}/${name}`)?.data;
      return (shown && Object.keys(shown).sort().join()) === fields || undefined;
    });
  for (const name of ["delete", "merge", "retain"]) await shows(name, "a,b,c");
  secrets.change("two", undefined);
  await shows("delete", "a");
  await shows("merge", "a");
  secrets.change("one", undefined);
  await shows("delete", undefined);
  await shows("merge", "");
  await shows("retain", "a,b,c");
  secrets.change("one", { a: "1" });
  await shows("delete", "a");
});

test("a search passes over deleted secrets, whose names the server still has", async () => {
  await using stage = await OperatorStage.start();
  const { cluster, secrets } = stage;
  secrets.secrets.set("apps/a", { a: "1" });
  secrets.secrets.set("apps/gone", undefined);
  stage.addResource("apps", { dataFrom: [{ find: { path: "apps", name: { regexp: "." } } }] });
  const found = await until("the Secret", () => cluster.objects.get(`${SECRETS}/apps`)?.data);
  assert.deepEqual(Object.keys(found), ["apps_a"]);
  // One that finds nothing must not empty a Secret that is in use.
  secrets.change("apps/a", undefined);
  await until("a word on it", () => {
    const { status } = cluster.objects.get(`${RESOURCES}/apps`) ?? {};
    return /is unchanged/.test(status?.conditions[0].message) || undefined;
  });
  assert.deepEqual(Object.keys(cluster.objects.get(`${SECRETS}/apps`)?.data ?? {}), ["apps_a"]);
});
