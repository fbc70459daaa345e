// Resources share a login only if it would be the same one: otherwise a namespace would read what another one may.
import assert from "node:assert/strict";
import { test } from "node:test";
import { storeAt } from "#apps/kubernetes/operator/access/external-access.ts";
import { hashicorpAccess } from "#apps/kubernetes/operator/access/hashicorp-access.ts";
import type { References } from "#apps/kubernetes/operator/cluster/kinds.ts";
import { ClusterClient, type KubernetesObject } from "#apps/kubernetes/operator/cluster/objects.ts";
import { legacySettings } from "#apps/kubernetes/operator/legacy/legacy-settings.ts";

const account = { serviceAccountRef: { name: "web", namespace: "vault" } };
const provider = { server: "https://vault:8200", auth: { kubernetes: { role: "web", ...account } } };
const kubernetes = { role: "web", serviceAccount: "web" };
const auth: KubernetesObject = {
  kind: "VaultAuth",
  metadata: { name: "default", namespace: "vault", uid: "auth" },
  spec: { method: "kubernetes", kubernetes },
};
const references: References = {
  ownNamespace: "vault",
  list: () => [],
  find: (kind) => (kind === "VaultAuth" ? auth : undefined),
};
const sources = {
  cluster: new ClusterClient({ host: "none", port: 1, serviceAccount: "/none" }),
  references,
  defaultServer: { address: "https://vault:8200", tls: {} },
  legacy: legacySettings({}),
};

test("a cluster-scoped resource logs in as the namespace that uses it", async () => {
  const keys: string[] = [];
  for (const namespace of ["team-a", "team-b"]) {
    for (const kind of ["ClusterGenerator", "ClusterSecretStore"]) {
      const store = { kind, metadata: { name: "all", uid: kind } };
      keys.push((await storeAt({ sources, store, namespace }, provider)).access.key);
    }
    const owner = { metadata: { name: "db", namespace, uid: namespace }, spec: {} };
    keys.push((await hashicorpAccess(sources, owner)).key);
  }
  assert.equal(new Set(keys).size, 6);
});

test("the resources of one namespace share the login of its store", async () => {
  const store = { kind: "SecretStore", metadata: { name: "own", namespace: "team-a", uid: "own" } };
  const key = async () => (await storeAt({ sources, store, namespace: "team-a" }, provider)).access.key;
  assert.equal(await key(), await key());
});
