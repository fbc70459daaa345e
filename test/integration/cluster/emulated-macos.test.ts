import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { assertFailover } from "#test/cluster/assert-failover.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { startLocal } from "#test/tour/run-tour.ts";
import { until } from "#test/until.ts";

const NODE_OPTIONS = `--import=${import.meta.resolve("#test/emulate-macos.ts")}`;
/** A shell on macOS has this limit, and no jemalloc. */
const SHELL = ["sh", "-c", 'ulimit -Sn 256 && exec env LD_PRELOAD= "$@"', "sh"];

test("three local nodes start and fail over without Linux's capabilities", async (t) => {
  await using cleanup = new AsyncDisposableStack();
  const data = cleanup.use(mkdtempDisposableSync(join(tmpdir(), "coffer-macos-"))).path;
  const port = await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER);
  const command = [`NODE_OPTIONS=${NODE_OPTIONS}`, "bin/coffer", "local", `-data=${data}`, `-port=${port}`];
  const local = await startLocal([...SHELL, ...command], ".");
  cleanup.defer(async () => void (await local.stop()));
  const read = (name: string): string => readFileSync(join(data, "local", name), "utf8").trim();
  await t.test("the output and a metric say that reads are not verified", async () => {
    assert.match(local.output(), /warning: reads are not verified/);
    using root = new HttpClient({ address: `http://127.0.0.1:${port}`, token: read("root-token") });
    const { text } = (await root.get("/v1/sys/metrics?format=prometheus")).expect(200);
    assert.match(text, /^coffer_storage_reads_unverified 1$/m);
  });
  await assertFailover(
    [0, 1, 2].map((at) => ({
      root: new HttpClient({ address: `http://127.0.0.1:${port + 10 * at}`, token: read("root-token") }),
      kill: () => process.kill(Number(read(`node${at + 1}.pid`)), "SIGKILL"),
    })),
  );
});

test("without the patched LevelDB binding, a server that is no trial does not start", async () => {
  await assert.rejects(
    ServerProcess.start({ tls: false, env: { NODE_OPTIONS, COFFER_TRIAL: "" } }),
    /Error starting the server: reads are not verified/,
  );
});

test("without port sharing, a server uses one request thread and says so", async () => {
  const env = { NODE_OPTIONS, COFFER_TRIAL: "1" };
  await using server = await ServerProcess.start({ tls: false, requestThreads: 4, env });
  assert.match(server.output, /Request Threads: 1$/m);
  await until("the warning", () => server.output.includes("request_threads is ignored"));
});
