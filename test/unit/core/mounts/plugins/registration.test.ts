import assert from "node:assert/strict";
import { test } from "node:test";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { ALL_PROGRAMS, catalogueCore } from "./stage/catalogue-core.ts";

const sha256 = "ab".repeat(32);
const program = { sha256, command: "ldap-plugin" };
const aServer = (programs = ALL_PROGRAMS) => catalogueCore([kvEngine], programs);

test("a registered plugin is read back without its environment, which may hold secrets", async () => {
  const core = await aServer();
  const body = { ...program, args: ["-a", "b"], env: ["PASSWORD=secret"], version: "1.2" };
  assert.equal((await core.post("sys/plugins/catalog/secret/openldap", body)).status, 204);
  const shown = { ...program, args: ["-a", "b"], builtin: false, name: "openldap", version: "v1.2.0" };
  for (const version of ["1.2", "v1.2.0"]) {
    const found = await core.request({
      method: "GET",
      path: "sys/plugins/catalog/secret/openldap",
      query: { version: version },
    });
    assert.deepEqual(found.data, shown);
  }
  assert.equal((await core.get("sys/plugins/catalog/secret/openldap")).status, 404);
});

test("versions are listed beside what is built in, in their order, and names once", async () => {
  const core = await aServer();
  for (const version of ["v1.10.0", "v1.9.0", "v1.10.0-rc1", ""])
    await core.post("sys/plugins/catalog/secret/openldap", { ...program, version });
  const { data } = await core.get("sys/plugins/catalog");
  assert.deepEqual(data.secret, ["kv", "openldap"]);
  const own = data.detailed.filter(({ builtin }: { builtin: boolean }) => !builtin);
  assert.deepEqual(
    own.map(({ version }: { version: string }) => version),
    ["", "v1.9.0", "v1.10.0-rc1", "v1.10.0"],
  );
  assert.deepEqual(own[0], { builtin: false, name: "openldap", sha256, type: "secret", version: "" });
  assert.deepEqual((await core.list("sys/plugins/catalog/secret")).data, { keys: ["kv", "openldap"] });
});

test("older clients send the arguments behind the command", async () => {
  const core = await aServer();
  await core.post("sys/plugins/catalog/auth/mine", { sha256, command: "mine -x 1" });
  const { data } = await core.get("sys/plugins/catalog/auth/mine");
  assert.deepEqual([data.command, data.args], ["mine", ["-x", "1"]]);
});

test("a removed version is gone, and the others stay", async () => {
  const core = await aServer();
  for (const version of ["", "v1.0.0"])
    await core.post("sys/plugins/catalog/secret/a", { ...program, version });
  assert.equal(
    (
      await core.request({
        method: "DELETE",
        path: "sys/plugins/catalog/secret/a",
        query: { version: "1.0.0" },
      })
    ).status,
    204,
  );
  assert.equal(
    (await core.request({ method: "GET", path: "sys/plugins/catalog/secret/a", query: { version: "1.0.0" } }))
      .status,
    404,
  );
  assert.equal((await core.get("sys/plugins/catalog/secret/a")).status, 200);
});

test("a pinned version can not be removed until it is unpinned", async () => {
  const core = await aServer();
  await core.post("sys/plugins/catalog/secret/a", { ...program, version: "v1.0.0" });
  assert.equal((await core.post("sys/plugins/pins/secret/a", { version: "1.0.0" })).status, 200);
  const pin = { name: "a", type: "secret", version: "v1.0.0" };
  assert.deepEqual((await core.get("sys/plugins/pins/secret/a")).data, pin);
  assert.deepEqual((await core.get("sys/plugins/pins")).data, { pinned_versions: [pin] });
  const rejected = await core.request({
    method: "DELETE",
    path: "sys/plugins/catalog/secret/a",
    query: { version: "v1.0.0" },
  });
  assert.deepEqual([rejected.status, rejected.errors], [400, ["cannot delete a pinned version"]]);
  assert.equal((await core.delete("sys/plugins/pins/secret/a")).status, 200);
  assert.equal((await core.get("sys/plugins/pins/secret/a")).status, 404);
  assert.equal(
    (
      await core.request({
        method: "DELETE",
        path: "sys/plugins/catalog/secret/a",
        query: { version: "v1.0.0" },
      })
    ).status,
    204,
  );
});

test("only a registered version can be pinned", async () => {
  const core = await aServer();
  const { errors } = await core.post("sys/plugins/pins/secret/a", { version: "v9" });
  const expected = 'plugin not found in the catalog; secret plugin "a" version v9.0.0 does not exist';
  assert.deepEqual(errors, [expected]);
});

test("a program that does not fit is rejected when it is registered, and not kept", async () => {
  const core = await aServer({
    isEnabled: true,
    check: async () => throwInvalid("checksums did not match"),
  });
  const { status, errors } = await core.post("sys/plugins/catalog/secret/a", program);
  assert.deepEqual([status, errors], [400, ["checksums did not match"]]);
  assert.equal((await core.get("sys/plugins/catalog/secret/a")).status, 404);
});

for (const [body, error] of [
  [{ command: "a" }, /^sha256 must be provided/],
  [{ sha256 }, /^command must be provided/],
  [{ sha256: "zz", command: "a" }, /^sha256: expected 64 hexadecimal digits/],
  [{ ...program, command: "../a" }, /^command: expected the name of a file/],
  [{ ...program, command: "/bin/a" }, /^command: expected the name of a file/],
  [{ ...program, command: "a b", args: ["c"] }, /^must not specify args in command and args field/],
  [{ ...program, version: "x" }, /^version "x" is not a valid semantic version/],
  [{ ...program, version: "1.2.3+builtin" }, /'builtin' is a reserved metadata identifier/],
  [{ ...program, env: ["A=1", "secret"] }, /^env: expected NAME=value in entry 2$/],
  [{ ...program, oci_image: "image" }, /^plugins do not run in containers/],
] as const) {
  test(`rejected: ${error.source}`, async () => {
    const core = await aServer();
    const { status, errors } = await core.post("sys/plugins/catalog/secret/a", body);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", error);
  });
}

const PLUGIN = "sys/plugins/catalog/secret/a";

test("env_set keeps the stored environment", async () => {
  const core = await aServer();
  await core.post(PLUGIN, { ...program, env: ["PASSWORD=secret"] });
  assert.equal((await core.post(PLUGIN, { ...program, env_set: true })).status, 204);
  assert.deepEqual((await core.get(PLUGIN)).body.secrets_set, ["env"]);
});

test("another command does not inherit the stored environment", async () => {
  const core = await aServer();
  await core.post(PLUGIN, { ...program, env: ["PASSWORD=secret"] });
  assert.equal((await core.post(PLUGIN, { sha256, command: "other", env_set: true })).status, 400);
});
