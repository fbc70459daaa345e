// ExternalSecrets that are not to follow their secret keep what they have, whatever else happens.
import { test } from "node:test";
import { OperatorStage, RESOURCES, SECRETS, STORES } from "./operator-stage.ts";

const policies: [string, object, isUpdatedByAnnotation: boolean][] = [
  ["refreshPolicy: CreatedOnce", { refreshPolicy: "CreatedOnce" }, false],
  ["refreshPolicy: OnChange", { refreshPolicy: "OnChange" }, true],
  ["refreshInterval: 0s", { refreshInterval: "0s" }, true],
];
for (const [name, policy, isUpdatedByAnnotation] of policies) {
  test(`${name} keeps the first content`, async () => {
    await using stage = await OperatorStage.start();
    const { cluster, secrets } = stage;
    secrets.secrets.set("kept", { password: "first" });
    stage.addResource("kept", policy);
    await stage.shows("kept", "first");
    await stage.rests();
    secrets.change("kept", { password: "second" });
    // A changed store makes the operator look at all resources again, and so does its restart.
    const store = cluster.objects.get(`${STORES}/coffer`);
    cluster.put(`${STORES}/coffer`, { ...store, spec: { ...store?.spec, refreshInterval: 5 } });
    await stage.rests();
    stage.operator[Symbol.dispose]();
    using next = stage.another();
    await next.start();
    await stage.rests();
    await stage.shows("kept", "first", 0);

    const resource = cluster.objects.get(`${RESOURCES}/kept`);
    const metadata = { name: "", uid: "", annotations: { "force-sync": "1" } };
    cluster.put(`${RESOURCES}/kept`, { ...resource, metadata });
    await stage.rests();
    if (isUpdatedByAnnotation) await stage.shows("kept", "second");
    else await stage.shows("kept", "first", 0);

    cluster.delete(`${SECRETS}/kept`);
    await stage.shows("kept", "second");
    await stage.rests();
    cluster.put(`${SECRETS}/kept`, {
      ...cluster.objects.get(`${SECRETS}/kept`),
      data: { password: "bWluZQ==" },
    });
    await stage.shows("kept", "second");
  });
}
