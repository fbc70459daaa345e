// `debug`: what is in the archive, and what a rejection does to it.
import assert from "node:assert/strict";
import { createReadStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { after, test } from "node:test";
import { createGunzip } from "node:zlib";
import { capture } from "#apps/cli/commands/debug/capture.ts";
import { TimeLimit } from "#apps/cli/commands/debug/debug.ts";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { tarFiles } from "#storage/snapshot/tar.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const folder = await mkdtemp(join(tmpdir(), "coffer-debug-"));
after(() => rm(folder, { recursive: true }));

async function filesIn(archive: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  for await (const { name, content } of tarFiles(createReadStream(archive).pipe(createGunzip())))
    files[name] = await text(Readable.from(content));
  return files;
}

test("the state of a server lies in one archive, which names what could not be had", async () => {
  await using vault = await FakeVault.start(({ url }) => {
    if (url.startsWith("/v1/sys/host-info")) return { status: 403, json: { errors: ["permission denied"] } };
    return { json: { data: { path: url.split("?")[0] ?? "" } } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const output = join(folder, "state");
  const words = ["debug", "-duration=0s", "-target=host", "-target=server-status", `-output=${output}`];
  const run = await runCommand(words, { environment });
  assert.deepEqual(
    [run.code, run.stdout],
    [2, `Success! Saved the debug information to: ${output}.tar.gz\n`],
  );
  assert.match(run.stderr, /^host: GET .*\/v1\/sys\/host-info: 403: permission denied\n$/);
  const files = await filesIn(`${output}.tar.gz`);
  assert.deepEqual(Object.keys(files).sort(), ["vault-debug/index.json", "vault-debug/server_status.json"]);
  const [sample] = JSON.parse(files["vault-debug/server_status.json"] ?? "");
  assert.deepEqual(sample.health, { path: "/v1/sys/health" });
  assert.deepEqual(sample.seal, { path: "/v1/sys/seal-status" });
  assert.equal(JSON.parse(files["vault-debug/index.json"] ?? "").errors[0].target, "host");
});

test("unreadable conditions are a failure only if they were asked for", async () => {
  await using vault = await FakeVault.start(({ url }) =>
    url.startsWith("/v1/sys/conditions") ? { status: 403, json: { errors: ["denied"] } } : { json: {} },
  );
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const codeOf = async (name: string, ...flags: string[]) =>
    (await runCommand(["debug", "-duration=0s", `-output=${join(folder, name)}`, ...flags], { environment }))
      .code;
  assert.deepEqual([await codeOf("all"), await codeOf("named", "-target=conditions")], [0, 2]);
});

test("the log is followed until the server closes the stream", async () => {
  await using vault = await FakeVault.start(({ url }, response) => {
    if (!url.startsWith("/v1/sys/monitor")) return { json: {} };
    response.end("a line\n");
    return undefined;
  });
  const output = join(folder, "log.tar.gz");
  const run = await runCommand(["debug", "-duration=1h", "-target=log", `-output=${output}`], {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" },
  });
  assert.equal(run.code, 0, run.stderr);
  assert.equal((await filesIn(output))["vault-debug/vault.log"], "a line\n");
});

test("profiles of the server lie beside its state, one file each", async () => {
  await using vault = await FakeVault.start(({ url }, response) => {
    if (!url.startsWith("/v1/sys/pprof/")) return { json: {} };
    response.end(url);
    return undefined;
  });
  const output = join(folder, "profiles");
  const words = ["debug", "-duration=0s", "-interval=5s", "-target=pprof", `-output=${output}`];
  const run = await runCommand(words, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" } });
  assert.equal(run.code, 0, run.stderr);
  const files = await filesIn(`${output}.tar.gz`);
  assert.equal(files["vault-debug/profile.prof"], "/v1/sys/pprof/profile?seconds=5");
  assert.equal(files["vault-debug/heap.prof"], "/v1/sys/pprof/heap?seconds=5");
});

test("an interval of nothing does not flood the server with questions", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: {} } }));
  using client = new VaultClient({ address: vault.address });
  const samples = await capture("host", {
    client,
    isNamed: true,
    intervalsMs: { interval: 0, "metrics-interval": 0 },
    over: AbortSignal.timeout(50),
    failed: (_target, error) => assert.fail(error),
  });
  assert.equal(samples.length, 1);
});

test("a collection may take longer than a timer can wait", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  using limit = new TimeLimit(2 * MAX_TIMER_MS + 1000);
  t.mock.timers.tick(MAX_TIMER_MS);
  t.mock.timers.tick(MAX_TIMER_MS);
  assert.equal(limit.signal.aborted, false);
  t.mock.timers.tick(1000);
  assert.equal(limit.signal.aborted, true);
});
