// Profiles in the format that `go tool pprof` and Vault's `debug` command read.
import assert from "node:assert/strict";
import { pbkdf2Sync } from "node:crypto";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { Profile } from "pprof-format";
import { pprofOf } from "#apps/server/observability/profiling/pprof.ts";
import { takeProfile } from "#apps/server/observability/profiling/take-profile.ts";

async function namesIn(
  kind: "cpu" | "allocs",
  work: () => void,
): Promise<{ types: string[]; names: string[] }> {
  const working = setInterval(work, 5);
  const taken = await takeProfile({ kind, seconds: 0.3 });
  clearInterval(working);
  const profile = Profile.decode(gunzipSync(await pprofOf([{ thread: "main", taken }], kind)));
  const textAt = (at: unknown) => profile.stringTable.strings[Number(at)] ?? "";
  return {
    types: profile.sampleType.map(({ type, unit }) => `${textAt(type)} ${textAt(unit)}`),
    names: profile.function.map(({ name }) => textAt(name)),
  };
}

test("a profile of the processor names the functions that were busy", async () => {
  const { types, names } = await namesIn("cpu", function busyForPprof() {
    pbkdf2Sync("a", "b", 20_000, 32, "sha256");
  });
  assert.deepEqual(types, ["samples count", "cpu nanoseconds"]);
  assert.ok(names.includes("busyForPprof"), names.join());
  assert.ok(!names.includes("(idle)"));
});

test("a profile of the memory names the functions that allocated", async () => {
  const kept: unknown[] = [];
  const { types, names } = await namesIn("allocs", function greedyForPprof() {
    kept.push(Array.from({ length: 20_000 }, (_, at) => ({ at })));
  });
  assert.deepEqual(types, ["alloc_objects count", "alloc_space bytes"]);
  assert.ok(names.includes("greedyForPprof"), names.join());
});
