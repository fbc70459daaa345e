import assert from "node:assert/strict";
import { test } from "node:test";
import { mountsCore } from "./stage/mounts-core.ts";

const LOCKOUT = { user_lockout_config: { lockout_threshold: "3" } };

for (const [mount, type] of [
  ["mounts/kv", "kv"],
  ["auth/token", "token"],
]) {
  test(`${type} has no users to lock out, so that is not tuned`, async () => {
    const { core } = await mountsCore();
    const { status, errors } = await core.post(`sys/${mount}/tune`, LOCKOUT);
    assert.equal(status, 400);
    assert.deepEqual(errors, [`tuning of user lockout configuration for auth type "${type}" not allowed`]);
    assert.equal((await core.post(`sys/${mount}/tune`, { user_lockout_config: {} })).status, 204);
    assert.equal((await core.get(`sys/${mount}/tune`)).data.user_lockout_threshold, undefined);
  });
}

test("userpass is told when to lock its users out", async () => {
  const { core } = await mountsCore();
  assert.equal((await core.post("sys/auth/people/tune", LOCKOUT)).status, 204);
  assert.equal((await core.get("sys/auth/people/tune")).data.user_lockout_threshold, 3);
});

test("misspelt settings are rejected, within objects too", async () => {
  const { core } = await mountsCore();
  const lockout = { user_lockout_config: { lockout_treshold: "2" } };
  const rejected = [
    await core.post("sys/auth/people/tune", lockout),
    await core.post("sys/auth/others", { type: "userpass", config: lockout }),
    await core.post("sys/mounts/short", { type: "kv", config: { max_lease_tll: "1h" } }),
  ];
  assert.deepEqual(
    rejected.map(({ status, errors }) => [status, /did you mean (\w+)/.exec(`${errors}`)?.[1]]),
    [
      [400, "lockout_threshold"],
      [400, "lockout_threshold"],
      [400, "max_lease_ttl"],
    ],
  );
});

test("options are tuned as a map, or as the text that `vault write` and Vault's web page send; null leaves them", async () => {
  const { core } = await mountsCore();
  const options = async () => (await core.get("sys/mounts/kv/tune")).data.options;
  for (const given of [{ version: "1" }, "version=1", ["version=1"], null]) {
    assert.equal((await core.post("sys/mounts/kv/tune", { options: given })).status, 204);
    assert.deepEqual(await options(), { version: "1" });
  }
  for (const given of ["version", { version: { a: 1 } }, { version: ["1"] }]) {
    assert.equal((await core.post("sys/mounts/kv/tune", { options: given })).status, 400);
  }
});

test("a tuning by Go's client, which says force_no_cache=false each time, leaves what the mount was enabled with", async () => {
  const { core } = await mountsCore();
  const config = { force_no_cache: true };
  assert.equal((await core.post("sys/mounts/uncached", { type: "kv", config })).status, 204);
  await core.post("sys/mounts/uncached/tune", { force_no_cache: false, description: "new" });
  assert.equal((await core.get("sys/mounts/uncached/tune")).data.force_no_cache, true);
});

test("a tuning that also upgrades kv takes all settings, and warns of none but those without an effect", async () => {
  const { core } = await mountsCore();
  const settings = { default_lease_ttl: "2h", description: "new", options: { version: "2" } };
  const ignored = { override_pinned_version: true };
  const { status, warnings } = await core.post("sys/mounts/kv/tune", { ...settings, ...ignored });
  assert.equal(status, 200);
  assert.deepEqual(
    warnings?.filter((warning) => /ignored/.test(warning)),
    ["Endpoint ignored these unrecognized parameters: [override_pinned_version]"],
  );
  assert.equal((await core.get("sys/mounts/kv/tune")).data.default_lease_ttl, 7200);
});

test("settings without an effect here are shown as they were written, and taken out by a blank", async () => {
  const { core } = await mountsCore();
  const unused = {
    delegated_auth_accessors: ["a"],
    allowed_managed_keys: ["k"],
    trim_request_trailing_slashes: true,
  };
  assert.equal((await core.post("sys/mounts/x", { type: "kv", config: unused })).status, 204);
  const shown = async () => {
    const { data } = await core.get("sys/mounts/x/tune");
    return Object.keys(unused).map((name) => data[name]);
  };
  assert.deepEqual(await shown(), Object.values(unused));
  const blank = { delegated_auth_accessors: [], trim_request_trailing_slashes: false };
  await core.post("sys/mounts/x/tune", blank);
  assert.deepEqual(await shown(), [undefined, ["k"], undefined]);
});

test("a path below a mount stands for the mount, as Terraform's provider has it", async () => {
  const { core } = await mountsCore();
  assert.equal((await core.post("sys/mounts/auth/people/config/tune", { description: "all" })).status, 204);
  assert.equal((await core.get("sys/auth/people/tune")).data.description, "all");
  assert.equal((await core.get("sys/mounts/none/config/tune")).status, 400);
});

test("a list element with a comma causes a warning when tuning and enabling", async () => {
  const { core } = await mountsCore();
  const config = { audit_non_hmac_request_keys: ["a,b"], audit_non_hmac_response_keys: "a,b" };
  for (const { body } of [
    await core.post("sys/mounts/kv/tune", config),
    await core.post("sys/mounts/other", { type: "kv", config }),
  ])
    assert.match(`${body.warnings}`, /^audit_non_hmac_request_keys: an element contains a comma[^:]*$/);
});

const LARGE = "x".repeat(16_384);

for (const [path, body] of [
  ["sys/mounts/other", { type: "kv", description: LARGE }],
  ["sys/auth/other", { type: "userpass", config: { allowed_response_headers: [LARGE] } }],
  ["sys/mounts/kv/tune", { description: LARGE }],
  ["sys/mounts/kv/tune", { audit_non_hmac_request_keys: [LARGE] }],
] as const)
  test(`${path} limits the size of ${Object.keys(body).at(-1)}`, async () => {
    const { core } = await mountsCore();
    assert.match((await core.post(path, body)).errors.join(), /cannot exceed 16384 characters/);
  });
