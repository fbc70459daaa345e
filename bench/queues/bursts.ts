// For each queue, a request that waits in it. The keys are the values of the metrics' `queue` label.

import { Postgresql } from "#test/databases/postgresql.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { PIN } from "#test/pkcs11/soft-hsm.ts";
import { kubernetesLogin } from "../load/kubernetes-login.ts";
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
  write: { width: 128, nodes: [0], prepare: tokenCreation },
  forwarding: { width: 128, nodes: [1], prepare: tokenCreation },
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
  hsm: {
    width: 8,
    nodes: [0],
    async prepare({ write, token }) {
      const key = { key_label: "bench", mechanism: "0x0001", key_bits: 2048, allow_generate_key: true };
      await write("sys/managed-keys/pkcs11/bench", {
        library: "soft",
        token_label: "coffer",
        pin: PIN,
        ...key,
      });
      const path = "sys/managed-keys/pkcs11/bench/test/sign";
      await write(path, {});
      return { path, body: "{}", token };
    },
  },
  outbound: { width: 128, prepare: (setup) => kubernetesLogin(setup, REVIEW_MS) },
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

async function tokenCreation({ token }: Setup): Promise<SingleRequest> {
  return { path: "auth/token/create-orphan", body: '{"policies":["app"]}', token };
}
