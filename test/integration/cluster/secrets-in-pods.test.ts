// Secrets reach the pods of two Kubernetes clusters from one cluster of ours outside of both: what an operator types, what
// the injector adds, and what its agents do while a leader dies.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { LoadBalancer } from "#test/cluster/load-balancer.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { PodOnDisk } from "#test/injector/pod-on-disk.ts";
import { RunningInjector } from "#test/injector/running-injector.ts";
import { runCommand } from "#test/run-command.ts";
import { until } from "#test/until.ts";

const ANNOTATIONS = {
  "agent-init-first": "true",
  "agent-configmap": "orders-vault-agent",
  "secret-volume-path": "/app/secrets",
};
const FILE = "/app/secrets/orders.yaml";
const WAIT_MS = 60_000;

/** A whole configuration of the agent, with delimiters that Helm leaves alone. */
const agentConfig = (mount: string, more: string): string => `
${more}
pid_file = "/home/vault/.pid"
auto_auth {
  method "kubernetes" {
    mount_path = "auth/${mount}"
    config = {
      role       = "orders"
      token_path = "/var/run/secrets/kubernetes.io/serviceaccount/token"
    }
  }
  sink "file" {
    config = { path = "/home/vault/.vault-token" }
  }
}
template {
  left_delimiter  = "[["
  right_delimiter = "]]"
  destination     = "${FILE}"
  contents        = <<-EOT
  {
  [[ range secrets "shop/metadata/orders/" ]]
  "[[ . ]]": [[ with secret (printf "shop/orders/%s" .) ]][[ .Data.data | toJSONPretty ]][[ end ]],
  [[ end ]]
  }
  EOT
}
`;
const configMap = (mount: string) => ({
  "config-init.hcl": agentConfig(mount, "exit_after_auth = true"),
  // Without an interval: only events tell it of a change within minutes.
  "config.hcl": agentConfig(mount, ""),
});

let cluster: TestCluster;
let service: LoadBalancer;
let injector: RunningInjector;
const kubernetes: Record<string, FakeKubernetesCluster> = {};

before(async () => {
  cluster = await startCluster({ nodes: 3 });
  const certificate = await makeSelfSignedCertificate({ names: ["vault"], addresses: ["127.0.0.1"] });
  const ports = cluster.nodes.map(({ address }) => Number(new URL(address).port));
  service = await LoadBalancer.before(ports, certificate);
  const root = cluster.root(await cluster.leader());
  (await root.put("/v1/sys/mounts/shop", { type: "kv", options: { version: "2" } })).expect(204);
  (await root.put("/v1/shop/data/orders/db", { data: { url: "first" } })).expect(200);
  for (const name of ["north", "south"]) {
    const one = await FakeKubernetesCluster.start();
    kubernetes[name] = one;
    for (const account of ["orders", "cart"]) one.addAccount("default", account);
    (await root.put(`/v1/sys/auth/${name}`, { type: "kubernetes" })).expect(204);
    await configure(name, await one.reviewerToken({ ofSecret: "vault-auth" }));
    await operator(`kubernetes allow default/orders -path=shop/data/orders/* -mount=${name}`);
  }
  injector = await RunningInjector.start({
    AGENT_INJECT_VAULT_ADDR: `https://127.0.0.1:${service.port}`,
    AGENT_INJECT_VAULT_AUTH_PATH: "auth/north",
    AGENT_INJECT_VAULT_CACERT_BYTES: Buffer.from(certificate.certificatePem).toString("base64"),
  });
});

after(async () => {
  // Some are missing when the preparation has failed.
  await injector?.[Symbol.asyncDispose]();
  for (const one of Object.values(kubernetes)) await one[Symbol.asyncDispose]();
  await service?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

async function configure(name: string, reviewer: string): Promise<void> {
  const { url, caPem } = kubernetes[name] ?? assert.fail(name);
  const config = { kubernetes_host: url, kubernetes_ca_cert: caPem, token_reviewer_jwt: reviewer };
  (await cluster.root(await cluster.leader()).put(`/v1/auth/${name}/config`, config)).expect(204);
}

async function operator(line: string): Promise<string> {
  const environment = { VAULT_ADDR: (await cluster.leader()).address, VAULT_TOKEN: cluster.rootToken };
  const run = await runCommand(line, { environment });
  assert.equal(run.code, 0, run.stderr);
  return run.stdout;
}

async function podOf(name: string, mount = "north", annotations = ANNOTATIONS): Promise<PodOnDisk> {
  const token = (await kubernetes[mount]?.token("default", name)) ?? "";
  return PodOnDisk.make(injector, {
    namespace: "default",
    name,
    annotations,
    token,
    configMap: configMap(mount),
  });
}

test("the first agent writes the file and exits, in both clusters", async () => {
  for (const mount of ["north", "south"]) {
    await using pod = await podOf("orders", mount);
    const agent = pod.start("vault-agent-init");
    await until("the end of the init container", () => agent.hasEnded || undefined, WAIT_MS);
    assert.match(pod.read(FILE) ?? agent.output, /^"db": \{\n {2}"url": "first"\n\},$/m);
  }
});

test("the resident agent follows changes, also while the leader is killed", async () => {
  await using pod = await podOf("orders");
  const agent = pod.start("vault-agent");
  const shows = (text: string) =>
    until(`the file with ${text}`, () => pod.read(FILE)?.includes(text) || undefined, WAIT_MS).catch(
      (error) => {
        throw new Error(agent.output, { cause: error });
      },
    );
  await shows("first");
  const leader = await cluster.leader();
  await leader.end("SIGKILL");
  const next = cluster.root(await cluster.leader());
  (await next.put("/v1/shop/data/orders/db", { data: { url: "second" } })).expect(200);
  await shows("second");
  await leader.start();
  await cluster.whole();
  await agent.end("SIGTERM");
  assert.match(agent.output, /the agent has exited/);
});

test("another service's pod reads its own secret and not this one, and its agent says why", async () => {
  await operator("kubernetes allow default/cart -path=shop/data/cart/* -mount=north");
  const root = cluster.root(await cluster.leader());
  (await root.put("/v1/shop/data/cart/db", { data: { url: "its own" } })).expect(200);
  const token = (await kubernetes.north?.token("default", "cart")) ?? "";
  const podFor = (path: string) => {
    const annotations = {
      role: "cart",
      "agent-inject-secret-db": path,
      "agent-inject-default-template": "json",
    };
    return PodOnDisk.make(injector, { namespace: "default", name: "cart", annotations, token });
  };
  await using allowed = await podFor("shop/data/cart/db");
  const reader = allowed.start("vault-agent-init");
  await until("the end of the init container", () => reader.hasEnded || undefined, WAIT_MS);
  assert.equal(JSON.parse(allowed.read("/vault/secrets/db") ?? "{}").data?.url, "its own", reader.output);
  await using rejected = await podFor("shop/data/orders/db");
  const agent = rejected.start("vault-agent-init");
  await until("the refusal", () => agent.output.includes("permission denied") || undefined, WAIT_MS);
  assert.equal(rejected.read("/vault/secrets/db"), undefined);
});

test("each broken binding has its own message", async () => {
  const root = cluster.root(await cluster.leader());
  const role = { bound_service_account_names: "orders", bound_service_account_namespaces: "default" };
  const reviewer = (await kubernetes.north?.reviewerToken({ ofSecret: "vault-auth" })) ?? "";
  const breaks: [string, () => Promise<unknown>][] = [
    [
      "namespace not authorized",
      () => root.put("/v1/auth/north/role/orders", { ...role, bound_service_account_namespaces: "other" }),
    ],
    [
      "service account name not authorized",
      () => root.put("/v1/auth/north/role/orders", { ...role, bound_service_account_names: "other" }),
    ],
    [
      "no usable response",
      async () => {
        await root.put("/v1/auth/north/role/orders", role);
        await configure("north", `${reviewer}x`);
      },
    ],
  ];
  for (const [message, breakIt] of breaks) {
    await breakIt();
    await using pod = await podOf("orders");
    const agent = pod.start("vault-agent-init");
    await until(message, () => agent.output.includes(message) || undefined, WAIT_MS);
  }
});
