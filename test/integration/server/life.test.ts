// A server process from outside: how it starts, what a second one does, what SIGHUP changes and how SIGTERM ends it.
import assert from "node:assert/strict";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { ServerProcess, writeTls } from "#test/server/server-process.ts";
import { clientOf, UnsealedServer } from "#test/server/unsealed-server.ts";

const LAUNCHER = join(import.meta.dirname, "../../../bin/coffer");

const TIMEOUT_MS = 60_000;

async function until(condition: () => boolean | Promise<boolean>, what: string): Promise<void> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`${what}: not within ${TIMEOUT_MS} ms`);
    await delay(20);
  }
}

describe("one running server", () => {
  let server: UnsealedServer;
  before(async () => {
    server = await UnsealedServer.start({ tls: false, requestThreads: 2 });
  });
  after(() => server[Symbol.asyncDispose]());

  test("a second server on a taken port exits with 1, says which, and leaves the first alone", async () => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-second-"));
    const port = Number(new URL(server.process.address).port);
    await assert.rejects(
      ServerProcess.start({ tls: false, folder, port }),
      new RegExp(`the server ended:[\\s\\S]*cannot listen on 127.0.0.1:${port}: address already in use`),
    );
    rmSync(folder, { recursive: true });
    (await server.root.get("/v1/sys/mounts")).expect(200);
  });

  test("a second server on the same data exits, and names the lock", async () => {
    await assert.rejects(
      ServerProcess.start({ tls: false, folder: server.process.folder }),
      /the server ended:[\s\S]*data\/state is in use by another process/,
    );
    (await server.root.get("/v1/sys/mounts")).expect(200);
  });

  test("Vault's stack dump signal does not stop the server", async () => {
    server.process.signal("SIGUSR2");
    await server.process.printed(/stack dumps are not supported/);
    (await server.root.get("/v1/sys/mounts")).expect(200);
  });

  test("SIGHUP: level of the log, response headers and audit devices are as the file says now", async () => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-audit-"));
    const file = join(folder, "audit.log");
    server.process.configure(`
log_level = "debug"
audit "file" "declared" { options { file_path = "${file}" } }
`);
    server.process.signal("SIGHUP");
    await server.process.printed(/configuration reloaded/);
    await until(async () => (await server.root.get("/v1/sys/mounts")).isDone, "the device takes entries");
    const levels = (await server.root.get("/v1/sys/loggers")).expect(200).data;
    assert.ok(
      Object.values(levels).every((level) => level === "debug"),
      JSON.stringify(levels),
    );
    await until(() => existsSync(file) && readFileSync(file, "utf8").includes('"sys/mounts"'), "an entry");
    const listed = (await server.root.get("/v1/sys/audit")).expect(200).data;
    assert.equal(listed["declared/"].type, "file");
    const rejection = (await server.root.delete("/v1/sys/audit/declared")).expect(400);
    assert.match(rejection.errors.join(), /configuration-managed/);

    renameSync(file, `${file}.1`);
    server.process.signal("SIGHUP");
    await until(async () => {
      (await server.root.get("/v1/sys/mounts")).expect(200);
      return existsSync(file);
    }, "a new file");
    rmSync(folder, { recursive: true });
  });

  test("a client that asks what is mounted at a path hears that nothing is, if it may ask there", async () => {
    const errorsOf = async (client: typeof server.root) =>
      (await client.get("/v1/sys/internal/ui/mounts/none/a")).expect(403).errors.join();
    assert.match(await errorsOf(server.root), /nothing is mounted at "none\/a\/"/);
    const made = await server.root.put("/v1/auth/token/create", { policies: ["default"] });
    using other = server.as(made.expect(200).json.auth.client_token);
    assert.match(await errorsOf(other), /ensure client's policies grant access/);
  });

  test("SIGHUP: what needs no token is open and closed as the file says now", async () => {
    const statusOf = async (path: string) => (await server.anybody.get(`/v1/sys/${path}`)).status;
    const closed = await statusOf("rekey/init");
    assert.notEqual(closed, 200);
    for (const [opened, expected] of [
      [["rekey"], 200],
      [[], closed],
    ] as const) {
      server.process.configure(`enable_unauthenticated_access = ${JSON.stringify(opened)}`);
      server.process.signal("SIGHUP");
      // Each connection may be another thread's.
      for (let inRow = 0; inRow < 20; inRow++) {
        await until(async () => {
          const status = await statusOf("rekey/init");
          if (status !== expected) inRow = 0;
          return status === expected;
        }, `rekey/init answers ${expected}`);
      }
    }
  });
});

test("of several who initialize a node at once, one does, and the others are told so", async () => {
  await using server = await ServerProcess.start({ tls: false });
  using anybody = clientOf(server);
  const parameters = { secret_shares: 1, secret_threshold: 1 };
  const responses = await Promise.all([1, 2, 3, 4].map(() => anybody.put("/v1/sys/init", parameters)));
  const others = responses.filter(({ status }) => status !== 200);
  assert.equal(others.length, 3);
  for (const other of others) {
    assert.deepEqual(other.expect(400).json, { errors: ["Vault is already initialized"] });
  }
});

test("SIGTERM drains requests and exits with 0", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  (await server.root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  const responses = Array.from({ length: 50 }, (_, at) =>
    server.root.put(`/v1/kv/k${at}`, { at }).then(
      ({ status }) => status,
      () => undefined,
    ),
  );
  const [code, ...statuses] = await Promise.all([server.process.end("SIGTERM"), ...responses]);
  assert.equal(code, 0);
  await server.restart();
  for (const [at, status] of statuses.entries()) {
    assert.ok(status === 204 || status === 503 || status === undefined, `${status}`);
    if (status === 204) (await server.root.get(`/v1/kv/k${at}`)).expect(200);
  }
});

test("whatever the data directory was, nobody else may look into it", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { dataDirectory } = server.process;
  const open = (path: string): string[] =>
    readdirSync(path, { recursive: true, encoding: "utf8" })
      .map((name) => join(path, name))
      // Files come and go while the server runs.
      .filter((file) => ((statSync(file, { throwIfNoEntry: false })?.mode ?? 0) & 0o077) !== 0);
  assert.equal(statSync(dataDirectory).mode & 0o777, 0o700);
  assert.deepEqual(open(dataDirectory), []);
  await server.process.end("SIGTERM");
  for (const mode of [0o770, 0o755]) {
    chmodSync(dataDirectory, mode);
    await server.restart();
    assert.equal(statSync(dataDirectory).mode & 0o777, 0o700);
    await server.process.printed(/\[WARN\].*storage/);
    await server.process.end("SIGTERM");
  }
});

test("an audit device of the configuration is there from the first request on, and after a restart", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-audit-"));
  const file = join(folder, "audit.log");
  const config = `
unsafe_allow_api_audit_creation = false
audit "file" "declared" { options { file_path = "${file}" } }
`;
  await using server = await UnsealedServer.start({ tls: false, config });
  (await server.root.get("/v1/sys/mounts")).expect(200);
  const hashOf = async (): Promise<string> =>
    (await server.root.put("/v1/sys/audit-hash/declared", { input: "value" })).expect(200).data.hash;
  const hash = await hashOf();
  const asked = { type: "file", options: { file_path: join(folder, "other.log") } };
  (await server.root.put("/v1/sys/audit/other", asked)).expect(403);
  await server.restart();
  assert.equal(await hashOf(), hash);
  assert.ok(readFileSync(file, "utf8").split("\n").length > 6);
  rmSync(folder, { recursive: true });
});

test("an audit block that cannot be is rejected at the start, by name", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-audit-"));
  const config = 'audit "file" "declared" { options { mode = "0600" } }';
  await assert.rejects(
    ServerProcess.start({ tls: false, folder, config }),
    /the server ended:[\s\S]*audit "file" "declared\/": .*file_path/,
  );
  rmSync(folder, { recursive: true });
});

/** Nothing when the file is just put aside or removed. */
function textIn(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

test("the log's file takes every thread's lines, is put aside when it is large, and opened again by SIGHUP", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-log-"));
  const file = join(folder, "server.log");
  const pidFile = join(folder, "server.pid");
  const config = `
log_level = "trace"
log_file = "${file}"
log_rotate_bytes = 2000
log_rotate_max_files = 2
pid_file = "${pidFile}"
`;
  await using server = await UnsealedServer.start({ tls: false, requestThreads: 2, config });
  assert.equal(Number(readFileSync(pidFile, "utf8")), server.process.pid);
  assert.equal(statSync(file).mode & 0o077, 0);
  const aside = (): string[] => readdirSync(folder).filter((name) => /^server-\d+\.log$/.test(name));
  const chatter = async (): Promise<void> => {
    await server.seal();
    await server.unseal();
  };
  const seen = new Set<string>();
  const written = (): string => [...aside().map((name) => join(folder, name)), file].map(textIn).join("");
  await until(async () => {
    await chatter();
    for (const name of aside()) seen.add(name);
    return seen.size >= 3 && written().includes("core: vault is unsealed");
  }, "files are put aside");
  await until(() => aside().length <= 2, "and not more are kept than wanted");
  await server.process.end("SIGTERM");
  assert.equal(existsSync(pidFile), false);
  for (const line of written().trimEnd().split("\n")) assert.match(line, /^\d{4}-\d\d-\d\dT\S+ \[[A-Z]+\] /);
  rmSync(folder, { recursive: true });
});

test("SIGHUP while a server starts is a reload as soon as it runs", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-start-"));
  const config = join(folder, "server.hcl");
  const listener = `listener "tcp" { address = "127.0.0.1:${await freePort()}"\n tls_disable = true }`;
  writeFileSync(config, `storage "inmem" {}\n${listener}\nrequest_threads = 1`);
  const server = new PrintingProcess(LAUNCHER, ["server", `-config=${config}`]);
  const printed = (text: string) => until(async () => server.hasEnded || server.output.includes(text), text);
  try {
    await printed("all data is lost");
    server.signal("SIGHUP");
    await printed("server started!");
    await printed("configuration reloaded");
    assert.equal(await server.end("SIGTERM"), 0, server.output);
  } finally {
    await server.end("SIGKILL");
    rmSync(folder, { recursive: true });
  }
});

test("a log file that cannot be opened is rejected at the start", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-log-"));
  const config = `log_file = "${join(folder, "nowhere/server.log")}"`;
  await assert.rejects(
    ServerProcess.start({ tls: false, folder, config }),
    /the server ended:[\s\S]*nowhere\/server.log/,
  );
  rmSync(folder, { recursive: true });
});

test("a renewed certificate is in use after SIGHUP, and soon without it, on every thread", async () => {
  await using server = await UnsealedServer.start({
    requestThreads: 2,
    listener: 'tls_auto_reload_interval = "1s"',
  });
  const before = await certificates(server);
  assert.equal(before.size, 1);
  await writeTls(server.process.folder);
  server.process.signal("SIGHUP");
  await server.process.printed(/configuration reloaded/);
  const afterSignal = await certificates(server);
  assert.equal(afterSignal.size, 1);
  assert.ok(!afterSignal.has([...before][0] ?? ""));
  await writeTls(server.process.folder);
  await until(async () => {
    const now = await certificates(server);
    return now.size === 1 && !now.has([...afterSignal][0] ?? "");
  }, "the changed files are seen");
});

/** Fingerprints of what twenty connections are shown: the kernel spreads them over the threads. */
async function certificates(server: UnsealedServer): Promise<Set<string>> {
  const port = Number(new URL(server.process.address).port);
  const one = () =>
    new Promise<string>((resolve, reject) => {
      const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false }, () => {
        resolve(socket.getPeerCertificate().fingerprint256);
        socket.destroy();
      });
      socket.once("error", reject);
    });
  return new Set(await Promise.all(Array.from({ length: 20 }, one)));
}

test("a server that fails late in its start exits", async () => {
  await assert.rejects(async () => {
    await using _ = await ServerProcess.start({ tls: false, config: 'pid_file = "missing/pid"' });
  }, /the server ended:.*Error starting the server/s);
});
