// A login whose data change while it is checked runs again, and counts once all the same.
import assert from "node:assert/strict";
import { test } from "node:test";
import { VaultError } from "#lib/base/vault-error.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const LOGIN = { name: text("Name."), password: text("The password is the name.") };

interface Busy {
  core?: TestCore;
  runs: number;
}

/** A concurrent write conflicts with the first attempt of each login. */
const busyMethod = (busy: Busy) =>
  defineEngine<null>({
    type: "userpass",
    kind: "auth",
    open: () => null,
    paths: [
      definePath<null>()(LOGIN, {
        pattern: "login",
        access: "none",
        lockoutName: ({ name = "" }) => name,
        summary: "Log in.",
        operations: {
          update: writes<null, typeof LOGIN>(async (_method, { storage, fields }) => {
            storage.get("one");
            if (busy.runs++ % 2 === 0) await busy.core?.post("auth/token/create");
            storage.get("two");
            if (fields.password !== fields.name) throw new VaultError("invalid_credentials", "wrong");
          }),
        },
      }),
    ],
  });

test("a wrong password counts once, though the login runs twice", async () => {
  const busy: Busy = { runs: 0 };
  const core = await aCore({
    engines: [busyMethod(busy)],
    mounts: [{ path: "auth/userpass/", type: "userpass" }],
  });
  busy.core = core;
  const statusOf = async (password: string) =>
    (await core.post("auth/userpass/login", { name: "bob", password }, null)).status;
  for (const time of [1, 2, 3, 4]) assert.equal(await statusOf("no"), 400, `${time}`);
  assert.equal(await statusOf("bob"), 204);
  assert.equal(busy.runs, 10);
});
