// The TTLs that a mount may have. Vault's rules and messages differ between enabling and tuning.
import assert from "node:assert/strict";
import { test } from "node:test";
import { mountsCore } from "./stage/mounts-core.ts";

const ABOVE_SYSTEM = "given default lease TTL greater than system max lease TTL of 2764800";
const ABOVE_OWN = "given default lease TTL greater than given max lease TTL";

for (const [path, type] of [
  ["sys/mounts/new", "kv"],
  ["sys/auth/new", "userpass"],
] as const) {
  test(`${path} rejects a default TTL above the maximum that will apply`, async () => {
    const { core } = await mountsCore();
    const enable = async (config: object) => (await core.post(path, { type, config })).errors;
    assert.deepEqual(await enable({ default_lease_ttl: "99999h" }), [ABOVE_SYSTEM]);
    assert.deepEqual(await enable({ default_lease_ttl: "2h", max_lease_ttl: "1h" }), [ABOVE_OWN]);
    assert.deepEqual(await enable({ default_lease_ttl: "99999h", max_lease_ttl: "99999h" }), []);
  });
}

test("a tune rejects a maximum below the default, whichever of them it changes", async () => {
  const { core } = await mountsCore();
  const tune = async (settings: object) => (await core.post("sys/mounts/kv/tune", { ...settings })).errors;
  assert.deepEqual(await tune({ default_lease_ttl: "2h", max_lease_ttl: "3h" }), []);
  const rejection = (max: number, byDefault: number) => [
    `backend max lease TTL of ${max} would be less than backend default lease TTL of ${byDefault}`,
  ];
  assert.deepEqual(await tune({ max_lease_ttl: "1h" }), rejection(3600, 7200));
  assert.deepEqual(await tune({ default_lease_ttl: "4h" }), rejection(10_800, 14_400));
});

test("a tune leaves the TTLs that it names without a value, as Go's client does with each that it does not change", async () => {
  const { core } = await mountsCore();
  const tune = (settings: object) => core.post("sys/mounts/kv/tune", { ...settings });
  await tune({ default_lease_ttl: "2h", max_lease_ttl: "3h" });
  assert.equal((await tune({ default_lease_ttl: "1h", max_lease_ttl: "", options: null })).status, 204);
  assert.equal((await tune({ default_lease_ttl: "", max_lease_ttl: "", description: "x" })).status, 204);
  const { default_lease_ttl, max_lease_ttl } = (await core.get("sys/mounts/kv/tune")).data;
  assert.deepEqual({ default_lease_ttl, max_lease_ttl }, { default_lease_ttl: 3600, max_lease_ttl: 10_800 });
});
