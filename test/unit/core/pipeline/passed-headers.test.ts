// Which headers reach an engine, and which of its own reach the client.
import assert from "node:assert/strict";
import { test } from "node:test";
import { responseOfEngine } from "#core/pipeline/passed-headers.ts";
import { DEFAULT_MOUNT_CONFIG, type MountConfig } from "#core/state/mount-entry.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

/** Answers with what it sees of a request. */
const mirror = defineEngine({
  type: "mirror",
  kind: "secret",
  paths: [
    definePath<undefined>()({
      pattern: "seen",
      summary: "What is seen.",
      operations: {
        read: reads((_engine, { request }) => ({
          data: {
            hasToken: request.token !== undefined,
            names: request.headers.names(),
            test: request.headers.get("x-test") ?? null,
            accept: request.headers.get("accept") ?? null,
          },
        })),
      },
    }),
  ],
  open: () => undefined,
});

async function seenWith(config: Partial<MountConfig>) {
  const core = await aCore({ engines: [mirror], mounts: [{ path: "m/", type: "mirror", config }] });
  const headers = { "x-test": "t", accept: "text/plain" };
  return core.request({ method: "GET", path: "m/seen", headers });
}

test("an engine sees no token, and no header unless its mount passes it through", async () => {
  const { data } = await seenWith({});
  assert.deepEqual(data, { hasToken: false, names: [], test: null, accept: null });
});

test("headers that the mount passes through arrive, whatever the case of their names", async () => {
  const { data } = await seenWith({ passthroughRequestHeaders: ["X-Test"] });
  assert.deepEqual(data, { hasToken: false, names: ["x-test"], test: "t", accept: null });
});

test("of an engine's own headers the client gets those that the mount allows", () => {
  const headers = { "X-Out": "1", "Set-Cookie": "2" };
  const passed = (...allowedResponseHeaders: string[]) =>
    responseOfEngine({ headers }, { ...DEFAULT_MOUNT_CONFIG, allowedResponseHeaders })?.headers;
  assert.deepEqual(passed(), {});
  assert.deepEqual(passed("x-out"), { "X-Out": "1" });
});
