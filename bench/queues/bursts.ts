// For each queue, a request that waits in it. The keys are the values of the metrics' `queue` label.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Postgresql } from "#test/databases/postgresql.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import type { SingleRequest } from "../load/single-requests.ts";

export interface Setup {
  /** With the root token. */
  write(path: string, body: object): Promise<HttpResponse>;
  readonly token: string;
  readonly ca: string;
  readonly services: AsyncDisposableStack;
}

export interface Burst {
  prepare(setup: Setup): Promise<SingleRequest>;
  /** Enough concurrent requests to measure the queue's rate. */
  readonly width: number;
  /** Node 0 leads. Default: all. */
  readonly nodes?: readonly number[];
}

const REVIEW_MS = 3000;

export const BURSTS = {
  handshake: {
    width: 32,
    nodes: [0],
    prepare: async ({ token }) => ({ path: "auth/token/lookup-self", token }),
  },
  login: { width: 128, nodes: [0], prepare: (setup) => appRoleLogin(setup, "direct") },
  login_forwarding: { width: 128, nodes: [1], prepare: (setup) => appRoleLogin(setup, "forwarded") },
  password_hash: {
    width: 4,
    async prepare({ write }) {
      await write("sys/auth/userpass", { type: "userpass" });
      await write("auth/userpass/users/app", { password: "right" });
      return { path: "auth/userpass/login/app", body: '{"password":"right"}' };
    },
  },
  key_generation: {
    width: 4,
    async prepare({ write, token }) {
      await write("sys/mounts/pki", { type: "pki" });
      await write("pki/root/generate/internal", { common_name: "Example", ttl: "24h" });
      await write("pki/roles/app", { allow_any_name: true, ttl: "1h" });
      return { path: "pki/issue/app", body: '{"common_name":"app.example.com"}', token };
    },
  },
  key_use: {
    width: 16,
    nodes: [0],
    async prepare({ write, token }) {
      await write("sys/mounts/transit", { type: "transit" });
      await write("transit/keys/rsa", { type: "rsa-4096" });
      return { path: "transit/sign/rsa", body: '{"input":"dGV4dA=="}', token };
    },
  },
  outbound: { width: 128, prepare: slowKubernetesLogin },
  external_call: {
    width: 8,
    async prepare({ write, token, services }) {
      const { config } = services.use(await Postgresql.start());
      const creation_statements = ["SELECT pg_sleep(0.25)", `CREATE ROLE "{{name}}" PASSWORD '{{password}}'`];
      await write("sys/mounts/database", { type: "database" });
      await write("database/config/pg", { ...config, allowed_roles: "*" });
      await write("database/roles/app", { db_name: "pg", creation_statements });
      return { path: "database/creds/app", token };
    },
  },
  large_body: {
    nodes: [0],
    width: 8,
    async prepare({ token }) {
      return {
        path: "sys/tools/hash",
        body: Buffer.from(JSON.stringify({ input: "A".repeat(1_000_000) })),
        token,
      };
    },
  },
  large_response: {
    width: 8,
    nodes: [0],
    async prepare({ write, token }) {
      await write("v1/large", { value: "x".repeat(900_000) });
      return { path: "v1/large", token };
    },
  },
} satisfies Record<string, Burst>;

async function appRoleLogin({ write }: Setup, mount: string): Promise<SingleRequest> {
  await write(`sys/auth/${mount}`, { type: "approle" });
  await write(`auth/${mount}/role/app`, { role_id: "app" });
  const { secret_id } = (await write(`auth/${mount}/role/app/secret-id`, {})).data;
  return { path: `auth/${mount}/login`, body: JSON.stringify({ role_id: "app", secret_id }) };
}

async function slowKubernetesLogin({ write, ca, services }: Setup): Promise<SingleRequest> {
  const sub = "system:serviceaccount:default:app";
  const review = JSON.stringify({ status: { authenticated: true, user: { username: sub, uid: "1" } } });
  const api = createServer({ keepAliveTimeout: 60_000 }, (incoming, outgoing) => {
    incoming.resume();
    setTimeout(() => outgoing.writeHead(201, { "content-type": "application/json" }).end(review), REVIEW_MS);
  });
  await once(services.use(api).listen(0, "127.0.0.1"), "listening");
  const kubernetes_host = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  await write("sys/auth/kubernetes", { type: "kubernetes" });
  await write("auth/kubernetes/config", {
    kubernetes_host,
    kubernetes_ca_cert: ca,
    disable_local_ca_jwt: true,
  });
  await write("auth/kubernetes/role/app", {
    bound_service_account_names: "app",
    bound_service_account_namespaces: "default",
  });
  const claims = {
    sub,
    exp: 4e9,
    "kubernetes.io": { namespace: "default", serviceaccount: { name: "app", uid: "1" } },
  };
  const jwt = [{ alg: "RS256" }, claims, "unsigned"]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return { path: "auth/kubernetes/login", body: JSON.stringify({ role: "app", jwt }) };
}
