// A real Kubernetes without nodes, and one node of ours in which its accounts log in: the account `shop/web` may read what is below
// `secret/web/`.
import assert from "node:assert/strict";
import { join } from "node:path";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { ControlPlane } from "./control-plane.ts";

const COFFER = join(import.meta.dirname, "../../../bin/coffer");
const ACCOUNTS = `
apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: v1
kind: Namespace
metadata: { name: vault }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: web, namespace: shop }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: vault-auth, namespace: vault }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: vault-auth }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator" }
subjects: [{ kind: ServiceAccount, name: vault-auth, namespace: vault }]
`;
const POLICY = `
path "secret/data/web/*" { capabilities = ["read"] }
path "secret/metadata/web/*" { capabilities = ["read", "list"] }
path "pki/issue/web" { capabilities = ["update"] }
path "pki/revoke" { capabilities = ["update"] }
path "database/creds/reader" { capabilities = ["read"] }
path "kept/creds/reader" { capabilities = ["read"] }
path "sys/leases/revoke" { capabilities = ["update"] }
`;

export class KubernetesStage implements AsyncDisposable {
  readonly cluster: ControlPlane;
  readonly server: UnsealedServer;

  private constructor(cluster: ControlPlane, server: UnsealedServer) {
    this.cluster = cluster;
    this.server = server;
  }

  static async start(): Promise<KubernetesStage> {
    const starting = [ControlPlane.start(), UnsealedServer.start()] as const;
    const stage = await Promise.all(starting).then(
      ([cluster, server]) => new KubernetesStage(cluster, server),
      async (error: unknown) => {
        // Processes that are left would keep the tests from ending.
        for (const one of await Promise.allSettled(starting))
          if (one.status === "fulfilled") await one.value[Symbol.asyncDispose]();
        throw error;
      },
    );
    const { cluster } = stage;
    await cluster.apply(ACCOUNTS);
    await stage.write("sys/mounts/secret", { type: "kv", options: { version: "2" } });
    await stage.write("sys/policies/acl/web", { policy: POLICY });
    await stage.write("sys/auth/kubernetes", { type: "kubernetes" });
    await stage.write("auth/kubernetes/config", {
      kubernetes_host: cluster.url,
      kubernetes_ca_cert: cluster.ca,
      token_reviewer_jwt: (await cluster.kubectl("create token vault-auth -n vault")).trim(),
    });
    await stage.write("auth/kubernetes/role/web", {
      bound_service_account_names: "web",
      bound_service_account_namespaces: "shop",
      token_policies: "web",
    });
    return stage;
  }

  async write(path: string, body: object): Promise<void> {
    const response = await this.server.root.put(`/v1/${path}`, body);
    assert.ok(response.status < 300, `${path}: ${response.text}`);
  }

  /** A program of ours. */
  run(words: readonly string[], env: Readonly<Record<string, string>> = {}): PrintingProcess {
    const { address, caFile = "" } = this.server.process;
    return new PrintingProcess(COFFER, words, { env: { VAULT_ADDR: address, VAULT_CACERT: caFile, ...env } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.server[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
  }
}
