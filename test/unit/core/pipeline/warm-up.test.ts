// A standby runs requests that it forwards without serving them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

const ran: string[] = [];

/** Writes one record, and notes that it did. */
const engineOf = (kind: "secret" | "auth") =>
  defineEngine<null>({
    type: "diary",
    kind,
    ...(kind === "secret" && { warmsUp: true }),
    open: () => null,
    paths: [
      definePath<null>()({
        pattern: "entry",
        summary: "An entry.",
        operations: {
          update: writes<null, Record<never, never>>((_engine, { storage }) => {
            storage.put("entry", new Uint8Array(1));
            ran.push(kind);
          }),
        },
      }),
    ],
  });

const withDiaries = (): Promise<TestCore> =>
  aCore({
    engines: [engineOf("secret"), engineOf("auth")],
    mounts: [
      { path: "diary/", type: "diary" },
      { path: "auth/diary/", type: "diary" },
    ],
  });

async function warmUp(core: TestCore, path: string, token?: string): Promise<void> {
  await core.thread.pipeline.warmUp(asRequest({ method: "POST", path, token }, core.rootToken));
}

test("an engine's request is run, and nothing of it is written; a login is not even run", async () => {
  const core = await withDiaries();
  const before = core.store.allKeys().length;
  await warmUp(core, "diary/entry");
  await warmUp(core, "auth/diary/entry");
  assert.deepEqual(ran, ["secret"]);
  assert.deepEqual([core.consensus.pending, core.store.allKeys().length], [0, before]);
});

test("what may not be done is not run either", async () => {
  const core = await withDiaries();
  ran.length = 0;
  await assert.rejects(warmUp(core, "diary/entry", "hvs.unknown"));
  assert.deepEqual(ran, []);
});

for (const [system, reach] of Object.entries<(context: MountContext) => unknown>({
  "an HSM": (context) => context.managedKey?.({ name: "ca" }),
  "a server": (context) => context.egress.request({ method: "GET", url: "invalid" }),
}))
  test(`a warm-up cannot reach ${system}`, async () => {
    const update = writes<MountContext, Record<never, never>>(async (context) => void (await reach(context)));
    const path = definePath<MountContext>()({ pattern: "call", summary: "A call.", operations: { update } });
    const engine = defineEngine<MountContext>({
      type: "caller",
      kind: "secret",
      warmsUp: true,
      open: (context) => context,
      paths: [path],
    });
    const core = await aCore({ engines: [engine], mounts: [{ path: "caller/", type: "caller" }] });
    await assert.rejects(warmUp(core, "caller/call"), /no access to external systems/);
  });
