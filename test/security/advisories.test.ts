// Published advisories of servers of this kind, tried on a running server: one test each, named by its id. An advisory
// about one module alone is tested with that module; advisories.md says where each one is.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { connect as connectTls } from "node:tls";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aFront } from "#test/http/front.ts";
import { Http2Connection } from "#test/http/http2-connection.ts";
import { RawConnection } from "#test/http/raw-connection.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf, UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const CANARY = "CANARY-9c41";
const MEGABYTE = 1_048_576;

describe("a server started carelessly: no umask, secrets in the environment", () => {
  let server: UnsealedServer;
  let port: number;
  before(async () => {
    const umask = process.umask(0);
    try {
      const proxy = `http://user:${CANARY}@proxy.invalid:3128`;
      const env = { HTTPS_PROXY: proxy, https_proxy: proxy, HTTP_PROXY: proxy };
      server = await UnsealedServer.start({ tls: false, env, config: "max_entry_size = 1048576" });
    } finally {
      process.umask(umask);
    }
    port = Number(new URL(server.process.address).port);
    (await server.root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
    (await server.root.put("/v1/kv/a", { x: "whole" })).expect(204);
  });
  after(async () => {
    assert.deepEqual((await server.root.get("/v1/kv/a")).data, { x: "whole" });
    assert.equal(server.process.isRunning, true);
    await server[Symbol.asyncDispose]();
  });

  test("CVE-2021-38553: whatever the umask, data is its owner's alone", () => {
    const seen: string[] = [];
    const walk = (path: string): void => {
      // Files come and go while the server runs.
      const { mode } = statSync(path, { throwIfNoEntry: false }) ?? { mode: 0 };
      if ((mode & 0o077) !== 0) seen.push(`${path} ${(mode & 0o777).toString(8)}`);
      if ((mode & 0o170000) === 0o040000) for (const name of readdirSync(path)) walk(join(path, name));
    };
    walk(server.process.dataDirectory);
    assert.deepEqual(seen, []);
  });

  test("CVE-2020-13223: a proxy's password in the environment is in no log and no response", async () => {
    const told = ["sys/config/state/sanitized", "sys/host-info", "sys/in-flight-req", "sys/metrics"];
    for (const path of told) assert.ok(!(await server.root.get(`/v1/${path}`)).text.includes(CANARY), path);
    assert.ok(!server.process.output.includes(CANARY));
  });

  test("CVE-2021-3024: no rejection tells an address, with and without a Host", async () => {
    const requests = [
      "GET /v1/kv/../a HTTP/1.1\r\nHost: x\r\n\r\n",
      "GET / HTTP/1.0\r\n\r\n",
      "GET /ui HTTP/1.0\r\n\r\n",
      "GET /v1/kv/none HTTP/1.0\r\n\r\n",
    ];
    for (const request of requests) {
      await using connection = await RawConnection.open({ port });
      await connection.send(request);
      const response = await connection.respond();
      assert.ok(response.status >= 300, request);
      assert.doesNotMatch(JSON.stringify(response), /\d{1,3}(\.\d{1,3}){3}|\bfd00:|localhost/);
    }
  });

  test("CVE-2021-3282, CVE-2022-36129: nothing of the cluster's membership moves without a token", async () => {
    for (const path of [
      "configuration",
      "remove-peer",
      "promote",
      "demote",
      "snapshot",
      "snapshot-force",
      "autopilot/configuration",
      "autopilot/state",
    ]) {
      for (const method of ["GET", "PUT", "POST", "DELETE"]) {
        const response = await server.anybody.send({
          method,
          path: `/v1/sys/storage/raft/${path}`,
          body: { server_id: "a" },
        });
        assert.equal(response.status, 403, `${method} ${path}: ${response.text}`);
      }
    }
  });

  test("CVE-2021-45042: a key or a value that is too large is rejected by its limit, and the server goes on", async () => {
    const key = await server.root.put(`/v1/kv/${"k".repeat(40_000)}`, { x: 1 });
    assertRejected(key, 400, "key is too large: a path has at most 32768 bytes");
    const parts = Object.fromEntries(
      Array.from({ length: 4 }, (_, at) => [`p${at}`, "v".repeat(MEGABYTE - 10)]),
    );
    assertRejected(await server.root.put("/v1/kv/large", parts), 413, /1048576/);
    assertRejected(await server.root.get("/v1/kv/large"), 404, "");
    (await server.root.put("/v1/kv/small", { x: 1 })).expect(204);
  });

  test("CVE-2023-6337: a body without end is rejected at the limit, with a token and without, and keeps no memory", async () => {
    const before = memoryOf(server.process.pid);
    const tokens = ["", `X-Vault-Token: ${server.rootToken}\r\n`];
    for (const token of Array.from({ length: 8 }, () => tokens).flat()) {
      await using connection = await RawConnection.open({ port });
      await connection.send(`PUT /v1/kv/b HTTP/1.1\r\nHost: x\r\n${token}Transfer-Encoding: chunked\r\n\r\n`);
      const chunk = `100000\r\n${"a".repeat(MEGABYTE)}\r\n`;
      for (let sent = 0; sent < 200 && connection.unread.length === 0 && !connection.isClosed; sent++) {
        await connection.send(chunk);
      }
      // Who may not write is rejected before the body is read.
      assert.equal((await connection.respond()).status, token === "" ? 403 : 413);
    }
    // V8 leaves the garbage of some bodies until it needs the room, but not three quarters of the 512 MiB that came in.
    assert.ok(memoryOf(server.process.pid) - before < 384);
  });

  test("GHSA-rh46-vc3j-w2w3: nobody can ask for the core's own operations, nor log in inside a request", async () => {
    const accessors = async (): Promise<number> =>
      (await server.root.list("/v1/auth/token/accessors")).data.keys.length;
    const before = await accessors();
    for (const method of ["RENEW", "REVOKE", "ROLLBACK", "ALIAS-LOOKAHEAD", "RESOLVE-ROLE", "RECOVER"]) {
      await using connection = await RawConnection.open({ port });
      await connection.send(
        `${method} /v1/auth/token/create HTTP/1.1\r\nHost: x\r\nX-Vault-Token: ${server.rootToken}\r\n\r\n`,
      );
      assert.ok([400, 405].includes((await connection.respond()).status), method);
    }
    for (const operation of ["alias-lookahead", "renew", "revoke", "rollback", "resolve-role"]) {
      const headers = {
        "X-Vault-Inline-Auth-Path": "auth/token/create",
        "X-Vault-Inline-Auth-Operation": operation,
      };
      const response = await server.anybody.send({ method: "GET", path: "/v1/kv/a", headers });
      assertRejected(response, 403, /permission denied/);
    }
    assert.equal(await accessors(), before);
  });

  test("CVE-2019-18617, CL-1.0.3.1: what a mount held is gone with it, and does not come back with its name", async () => {
    (await server.root.put("/v1/sys/mounts/gone", { type: "kv" })).expect(204);
    (await server.root.put("/v1/gone/a", { x: 1 })).expect(204);
    (await server.root.delete("/v1/sys/mounts/gone")).expect(204);
    assertRejected(await server.root.get("/v1/gone/a"), 404, /no handler for route/);
    (await server.root.put("/v1/sys/mounts/gone", { type: "kv" })).expect(204);
    assertRejected(await server.root.get("/v1/gone/a"), 404, "");
    assertRejected(await server.root.list("/v1/gone"), 404, "");
  });

  test("CVE-2022-25244: what was written as a secret setting is never read back", async () => {
    (await server.root.put("/v1/sys/auth/userpass", { type: "userpass" })).expect(204);
    (await server.root.put("/v1/auth/userpass/users/ann", { password: CANARY })).expect(204);
    (await server.root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
    (await server.root.put("/v1/transit/keys/k", {})).expect(200, 204);
    for (const path of [
      "auth/userpass/users/ann",
      "auth/userpass/users?list=true",
      "transit/keys/k",
      "sys/auth/userpass",
    ]) {
      const { text } = (await server.root.get(`/v1/${path}`)).expect(200);
      assert.ok(!text.includes(CANARY) && !/password|"keys":\{"1":"/.test(text), text);
    }
  });

  test("CVE-2026-7776, CVE-2026-15972: hundreds of connections that never say anything hold nobody up", async () => {
    const idle: Socket[] = Array.from({ length: 500 }, () =>
      connect(port, "127.0.0.1").on("error", () => {}),
    );
    try {
      await Promise.all(idle.map((socket) => new Promise((resolve) => socket.once("connect", resolve))));
      for (const socket of idle.slice(0, 250)) socket.write("GET /v1/sys/hea");
      const startedAt = performance.now();
      for (let time = 0; time < 50; time++) (await server.root.get("/v1/kv/a")).expect(200);
      assert.ok(performance.now() - startedAt < 5_000);
    } finally {
      for (const socket of idle) socket.destroy();
    }
  });

  test("U11, CVE-2025-4656, CVE-2025-52894, CVE-2026-5807, CL-0.5.0: nobody displaces or cancels who makes new keys; a wrong nonce → 400", async () => {
    const parameters = { secret_shares: 3, secret_threshold: 2 };
    const { nonce } = (await server.root.put("/v1/sys/rekey/init", parameters)).expect(200).json;
    for (const method of ["PUT", "DELETE"]) {
      const body = method === "PUT" ? parameters : undefined;
      assertRejected(
        await server.anybody.send({ method, path: "/v1/sys/rekey/init", body }),
        403,
        /permission denied/,
      );
    }
    assertRejected(
      await server.root.put("/v1/sys/rekey/init", parameters),
      400,
      /already in progress|in progress/,
    );
    const update = { key: server.unsealKey, nonce: "00000000-0000-0000-0000-000000000000" };
    assertRejected(await server.root.put("/v1/sys/rekey/update", update), 400, /^incorrect nonce supplied/);
    assertRejected(await server.root.put("/v1/sys/rekey/update", { key: server.unsealKey }), 400, /nonce/);
    assert.equal((await server.root.get("/v1/sys/rekey/init")).expect(200).json.nonce, nonce);
    (await server.root.send({ method: "DELETE", path: "/v1/sys/rekey/init", body: { nonce } })).expect(
      200,
      204,
    );
  });

  test("CL-2.5.2: after a rotation the same key unseals, and what older keys encrypted is readable", async () => {
    for (let time = 0; time < 3; time++) (await server.root.put("/v1/sys/rotate")).expect(200, 204);
    (await server.root.put("/v1/kv/after", { x: 1 })).expect(204);
    await server.restart();
    assert.deepEqual((await server.root.get("/v1/kv/a")).data, { x: "whole" });
    assert.deepEqual((await server.root.get("/v1/kv/after")).data, { x: 1 });
  });
});

describe("CVE-2026-7776: half-open TLS handshakes", () => {
  const open = (port: number): Socket[] =>
    Array.from({ length: 200 }, () => {
      const socket = connect(port, "127.0.0.1").on("error", () => {});
      socket.write(Buffer.from("16030100c8010000c40303", "hex"));
      return socket;
    });

  test("block no client", async () => {
    // The limit also applies to the good client, so none may expire here.
    await using front = await aFront({ tls: true, listener: { readHeaderTimeoutMs: 600_000 } });
    const idle = open(front.port);
    await using good = await Http2Connection.open(front);
    assert.equal((await good.ask({ ":path": "/v1/kv/a" })).status, 200);
    assert.equal(idle.filter(({ destroyed }) => destroyed).length, 0);
    for (const socket of idle) socket.destroy();
  });

  test("have as long as a header, as in Vault", async () => {
    await using front = await aFront({ tls: true, listener: { readHeaderTimeoutMs: 500 } });
    const idle = open(front.port);
    await until("all are closed", () => idle.every(({ destroyed }) => destroyed), 4000);
    const next = connectTls({ port: front.port, host: "127.0.0.1", rejectUnauthorized: false });
    await once(next, "secureConnect");
    next.destroy();
  });
});

test("CVE-2026-4525: no header that carries a token reaches an engine, though its mount passes it through", async () => {
  const seen: Record<string, string | undefined>[] = [];
  const listener = defineEngine<null>({
    type: "listener",
    kind: "secret",
    paths: [
      definePath<null>()({
        pattern: "headers",
        summary: "Notes the headers of a request.",
        operations: {
          read: reads((_engine, { request: { headers } }) => {
            const names = [...headers.names(), "authorization", "x-vault-token", "x-other"];
            seen.push(Object.fromEntries(names.map((name) => [name, headers.get(name)])));
            return { data: {} };
          }),
        },
      }),
    ],
    open: () => null,
  });
  const config = { passthroughRequestHeaders: ["Authorization", "X-Vault-Token", "X-Other"] };
  const core = await aCore({ engines: [listener], mounts: [{ path: "l/", type: "listener", config }] });
  const handled = async (request: Request) => core.thread.pipeline.handle(request);
  await using front = await aFront({ handle: (request) => core.node.turns.during(handled(request)) });
  await using connection = await RawConnection.open(front);
  for (const token of [`Authorization: Bearer ${core.rootToken}`, `X-Vault-Token: ${core.rootToken}`]) {
    await connection.send(`GET /v1/l/headers HTTP/1.1\r\nHost: x\r\n${token}\r\nX-Other: y\r\n\r\n`);
    assert.equal((await connection.respond()).status, 200, token);
  }
  const alone = { authorization: undefined, "x-vault-token": undefined, "x-other": "y" };
  assert.deepEqual(seen, [alone, alone]);
});

test("CVE-2021-42135: what a policy calls reading or listing writes nothing, but for what is listed here", () => {
  // All are reads in Vault. An account on another server is made for anyone who may read it; a provider sends browsers back by GET; the
  // others issue nothing.
  const known = [
    "jwt read oidc/callback",
    "alicloud read creds/:name",
    "aws read creds/:name",
    "aws read sts/:name",
    "azure read creds/:role",
    "broker read ca",
    "consul read creds/:name",
    "database read creds/:name",
    "gcp read impersonated-account/:name/token",
    "gcp read roleset/:name/key",
    "gcp read key/:name",
    "gcp read static-account/:name/key",
    "gcp read roleset/:name/token",
    "gcp read token/:name",
    "gcp read static-account/:name/token",
    "kubernetes read check",
    "ldap read creds/:name*",
    "nomad read creds/:name",
    "pki read crl/rotate",
    "pki read crl/rotate-delta",
    "rabbitmq read creds/:name",
    "transit read wrapping_key",
    "transit read backup/:name",
  ];
  const writing = ENGINES.flatMap(({ type, paths }) =>
    paths.flatMap(({ pattern, operations }) =>
      (["read", "list"] as const)
        .filter((name) => operations[name]?.writes === true)
        .map((name) => `${type} ${name} ${pattern}`),
    ),
  );
  assert.deepEqual(writing, known);
});

test("CVE-2018-19786: when the seal's key is another, neither is in the log, and nothing is unsealed", async () => {
  const config = (): string =>
    `seal "static" {\n  current_key_id = "1"\n  current_key = "file://${keyFile}"\n}`;
  const folder = mkdtempSync(join(tmpdir(), "coffer-static-"));
  const keyFile = join(folder, "seal.key");
  const keys = [Buffer.alloc(32, "first-key"), Buffer.alloc(32, "other-key")];
  try {
    writeFileSync(keyFile, keys[0] ?? "", { mode: 0o600 });
    await using server = await ServerProcess.start({ tls: false, config: config() });
    using anybody = clientOf(server);
    const made = (await anybody.put("/v1/sys/init", {})).expect(200).json;
    await server.end("SIGTERM");
    writeFileSync(keyFile, keys[1] ?? "");
    const first = server.output;
    await server.restart();
    await server.printed(/cannot unseal automatically/);
    const said = first + server.output;
    for (const secret of [...keys, Buffer.from(made.root_token)]) {
      for (const form of ["latin1", "hex", "base64", "base64url"] as const) {
        assert.ok(!said.includes(secret.toString(form)), `${form} in: ${said}`);
      }
    }
    assert.equal((await anybody.get("/v1/sys/seal-status")).expect(200).json.sealed, true);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Anonymous memory, MB. */
function memoryOf(pid: number): number {
  return Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
}
