// Mounts that share the process of a plugin.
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

test("a mount that cannot be started leaves nothing behind in the process of the others", async () => {
  using directory = new PluginDirectory();
  const [good, bad] = [mountAt("good/"), mountAt("bad/")];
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
    mounts: async () => [],
    find: ({ accessor }) => [good, bad].find((mount) => mount.accessor === accessor),
    programOf: () => program,
    databaseOf: () => program,
    servicesOf: () => NO_SERVICES,
    started: async ({ path }) => {
      if (path === bad.path) throw new Error("it cannot be recorded");
    },
    dataId: () => 0,
    holdReason: () => undefined,
  });
  const leading = new AbortController();
  const running = host.run(leading.signal);
  const ask = async (mount: HostedMount) => {
    const request = { operation: "read", path: "served", data: utf8("{}") };
    const { response } = await host.handle({ mount, request, timeoutMs: TIME_MS });
    return JSON.parse(utf8Text(response?.data ?? utf8("null")));
  };
  try {
    assert.deepEqual(await ask(good), { mounts: 1 });
    await assert.rejects(ask(bad), /cannot serve bad\/: it cannot be recorded/);
    assert.deepEqual(await ask(good), { mounts: 1 });
  } finally {
    leading.abort();
    await running;
  }
});
