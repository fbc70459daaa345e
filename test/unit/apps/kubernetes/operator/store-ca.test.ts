// The CA of a SecretStore.
import assert from "node:assert/strict";
import { test } from "node:test";
import { storeAt } from "#apps/kubernetes/operator/access/external-access.ts";
import { ClusterClient } from "#apps/kubernetes/operator/cluster/objects.ts";
import { legacySettings } from "#apps/kubernetes/operator/legacy/legacy-settings.ts";
import { loadTlsSettings } from "#lib/client/tls-settings.ts";

for (const type of ["Secret", "ConfigMap"]) {
  test(`a store with an empty CA in a ${type} trusts no CA`, async (t) => {
    const cluster = new ClusterClient({ host: "none", port: 1, serviceAccount: "/none" });
    t.mock.method(cluster, type === "Secret" ? "secret" : "get", async () => ({ data: { "ca.crt": "" } }));
    const sources = {
      cluster,
      references: { ownNamespace: "vault", list: () => [], find: () => undefined },
      defaultServer: { address: "https://vault:8200", tls: {} },
      legacy: legacySettings({}),
    };
    const store = { kind: "SecretStore", metadata: { name: "own", namespace: "team", uid: "own" } };
    const provider = {
      server: "https://vault:8200",
      auth: { kubernetes: { role: "web", serviceAccountRef: { name: "web" } } },
      caProvider: { type, name: "authority" },
    };
    const { access } = await storeAt({ sources, store, namespace: "team" }, provider);
    const { ca } = await loadTlsSettings(access.tls);
    assert.ok(!String(ca).includes("CERTIFICATE"));
  });
}
