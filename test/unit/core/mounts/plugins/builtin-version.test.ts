import assert from "node:assert/strict";
import { test } from "node:test";
import { mountsCore } from "../stage/mounts-core.ts";

const REJECTED = "cannot select non-builtin version of secrets plugin kv";

test("an engine is not mounted, nor tuned, as a version that is not there: `secrets enable -plugin-version` said that it was", async () => {
  const { core } = await mountsCore();
  const pinned = { plugin_version: "v9.9.9" };
  for (const body of [
    { type: "kv", config: pinned },
    { type: "kv", ...pinned },
  ]) {
    assert.deepEqual((await core.post("sys/mounts/new", body)).errors, [REJECTED]);
  }
  assert.deepEqual((await core.post("sys/mounts/kv/tune", pinned)).errors, [REJECTED]);
});

test("the built-in version may be named, as a list of plugins shows it or without its v", async () => {
  const { core } = await mountsCore();
  const shown = (await core.get("sys/mounts/kv")).data.running_plugin_version as string;
  for (const [at, plugin_version] of ["", shown, shown.slice(1)].entries()) {
    const body = { type: "kv", config: { plugin_version } };
    assert.equal((await core.post(`sys/mounts/new${at}`, body)).status, 204);
    assert.equal((await core.post(`sys/mounts/new${at}/tune`, { plugin_version })).status, 204);
  }
});
