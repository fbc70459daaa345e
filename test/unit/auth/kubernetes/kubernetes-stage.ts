// Shared by the tests of kubernetes: clusters, and a core whose mounts reach them and nothing else.
import { kubernetesEngine } from "#auth/kubernetes/kubernetes-engine.ts";
import type { MountEgressOptions } from "#integrations/egress/mount-egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";

export const MOUNT = "auth/kubernetes";

/** A cluster with the account `shop/web`, and a core that knows it, with the role `web`. */
export async function withCluster(
  role: object = {},
  options: MountEgressOptions = {},
): Promise<{ cluster: FakeKubernetesCluster; core: TestCore }> {
  const cluster = await FakeKubernetesCluster.start();
  cluster.addAccount("shop", "web");
  const core = await coreFor([cluster], options);
  await configure(core, cluster);
  await bind(core, role);
  return { cluster, core };
}

/** Mounted at `auth/kubernetes/` and `auth/other/`. */
export function coreFor(
  clusters: readonly FakeKubernetesCluster[],
  options: MountEgressOptions = {},
  engine: AnyEngine = kubernetesEngine,
): Promise<TestCore> {
  const origins = clusters.map(({ url }) => url);
  return aCore({
    engines: [engine],
    mounts: [
      ...[MOUNT, "auth/other"].map((path) => ({ path: `${path}/`, type: "kubernetes" })),
      { path: "identity/", type: "identity" },
    ],
    policies: { default: { "auth/token/lookup-self": ["read"] } },
    egress: () => connectOnlyTo(origins, options),
  });
}

export async function configure(
  core: TestCore,
  cluster: FakeKubernetesCluster,
  more: object = {},
  mount = MOUNT,
): Promise<void> {
  const config = {
    kubernetes_host: cluster.url,
    kubernetes_ca_cert: cluster.caPem,
    token_reviewer_jwt: await cluster.reviewerToken(),
    ...more,
  };
  demand(await core.post(`${mount}/config`, config));
}

export async function bind(core: TestCore, more: object = {}, mount = MOUNT): Promise<void> {
  const role = {
    bound_service_account_names: "web",
    bound_service_account_namespaces: "shop",
    token_policies: "web",
    token_ttl: "1h",
    ...more,
  };
  demand(await core.post(`${mount}/role/web`, role));
}

export function login(core: TestCore, jwt: string, mount = MOUNT): Promise<TestResponse> {
  return core.request({ method: "POST", path: `${mount}/login`, body: { role: "web", jwt }, token: null });
}

function demand({ status, errors }: TestResponse): void {
  if (status >= 300) throw new Error(`${status}: ${errors.join()}`);
}
