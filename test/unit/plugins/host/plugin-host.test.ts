// Starts of plugin processes, and mounts that share one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type HostedMount, PluginHost } from "#plugins/host/plugin-host.ts";
import { NO_SERVICES } from "#plugins/mount/mount-services.ts";
import { PluginDirectory } from "#test/plugins/plugin-directory.ts";
import { recordingLogger } from "#test/recording-logger.ts";

const TIME_MS = 30_000;

const mountAt = (path: string): HostedMount => ({
  namespace: "",
  accessor: path,
  uuid: path,
  backendUuid: path,
  kind: "secret",
  name: "ledger",
  path,
  options: {},
  reloadId: "",
  isClosing: false,
});

/** Runs the plugins of the mounts, except at `bad/`. */
async function aHost(mounts: readonly HostedMount[]) {
  const directory = new PluginDirectory();
  const program = {
    ...directory.registration(),
    type: "secret",
    name: "ledger",
    version: "",
    args: [],
  } as const;
  const host = await PluginHost.make({
    plugins: { directory: directory.path },
    logger: recordingLogger(),
    pause: (ms, signal) => setTimeout(ms, undefined, { signal }).catch(() => {}),
    monotonicMs: () => performance.now(),
    mounts: async () => mounts.filter(({ path }) => path !== "bad/"),
    find: ({ accessor }) => mounts.find((mount) => mount.accessor === accessor),
    programOf: () => program,
    databaseOf: () => program,
    servicesOf: () => NO_SERVICES,
    started: async ({ path }) => {
      if (path === "bad/") throw new Error("it cannot be recorded");
    },
    dataId: () => 0,
    holdReason: () => undefined,
  });
  const leading = new AbortController();
  const running = host.run(leading.signal);
  const close = async () => {
    leading.abort();
    await running;
    directory[Symbol.dispose]();
  };
  return { host, [Symbol.asyncDispose]: close };
}

const request = { operation: "read", path: "served", data: utf8("{}") };

test("a mount that cannot be started leaves nothing behind in the process of the others", async () => {
  const [good, bad] = [mountAt("good/"), mountAt("bad/")];
  await using hosted = await aHost([good, bad]);
  const ask = async (mount: HostedMount) => {
    const { response } = await hosted.host.handle({ mount, request, timeoutMs: TIME_MS });
    return JSON.parse(utf8Text(response?.data ?? utf8("null")));
  };
  assert.deepEqual(await ask(good), { mounts: 1 });
  await assert.rejects(ask(bad), /cannot serve bad\/: it cannot be recorded/);
  assert.deepEqual(await ask(good), { mounts: 1 });
});

test("a client's request is not sent if it had to wait for a reload", async () => {
  const mount = mountAt("good/");
  const mounts = [mount];
  await using hosted = await aHost(mounts);
  const call = { mount, request, timeoutMs: TIME_MS, authorizedBy: { open: [], sudo: [] } };
  const isSent = async () => !(await hosted.host.handle(call)).isUnsent;
  await hosted.host.start(mount);
  assert.equal(await isSent(), true);
  mounts[0] = { ...mount, reloadId: "next" };
  assert.deepEqual([await isSent(), await isSent()], [false, true]);
});
