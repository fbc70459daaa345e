import assert from "node:assert/strict";
import { UnsecuredJWT } from "jose";
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import { runEngineContract } from "../../../conformance/engine-contract.ts";

const account = { name: "web", uid: "1" };
const status = {
  authenticated: true,
  user: { username: "system:serviceaccount:shop:web", uid: "1" },
};

/** Any cluster knows the one account; nothing leaves the process. */
const egress: Egress = {
  request: async () => ({ status: 201, text: JSON.stringify({ status }), contentType: "application/json" }),
  exchange: async () => assert.fail("kubernetes speaks JSON"),
  withDirectory: async () => assert.fail("kubernetes asks no directory"),
  exchangeDatagrams: async () => assert.fail("there are no datagrams"),
  openSocket: () => assert.fail("there is no driver"),
  readProof: async () => assert.fail("kubernetes proves no names"),
  readPodCa: async () => undefined,
  ownClusterAccess: async () => undefined,
  close: () => {},
};

runEngineContract({
  name: "kubernetes",
  engine: kubernetesEngine,
  mount: { path: "auth/kubernetes/", type: "kubernetes" },
  egress: () => egress,
  samples: {
    role: "web",
    jwt: `${new UnsecuredJWT({ "kubernetes.io": { namespace: "shop", serviceaccount: account } }).encode()}c2ln`,
    name: "web",
    kubernetes_host: "https://127.0.0.1:1",
    bound_service_account_names: "web",
    bound_service_account_namespaces: "shop",
    alias_name_source: "serviceaccount_uid",
    token_ttl: 60,
  },
  async prepare(core) {
    await core.post("auth/kubernetes/config", { kubernetes_host: "https://127.0.0.1:1" });
    const bound = { bound_service_account_names: "web", bound_service_account_namespaces: "shop" };
    await core.post("auth/kubernetes/role/web", bound);
  },
});
