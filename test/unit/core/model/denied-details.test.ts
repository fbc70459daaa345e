// Lists keep the key of an explicitly denied item, but not its details.
import assert from "node:assert/strict";
import { test } from "node:test";
import { writePolicy } from "#core/policies/policy-store.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accessorOf, identityCore } from "../identity/stage/identity-core.ts";

const rule = (path: string, capability: string) => `path "${path}" { capabilities = ["${capability}"] }`;

/** Each creates an item, and returns its key in `key_info`. */
type Create = (core: TestCore, name: string) => Promise<string>;

const withId =
  (path: string, more = {}): Create =>
  async (core, name) =>
    (await core.post(`identity/${path}`, { name, ...more })).data.id;
const named =
  (folder: string, body: (core: TestCore) => Promise<object> | object = () => ({})): Create =>
  async (core, name) => {
    const { errors } = await core.post(`identity/${folder}/${name}`, { ...(await body(core)) });
    assert.deepEqual(errors, []);
    return name;
  };
const aliasOf =
  (kind: string, more = {}): Create =>
  async (core, name) => {
    const owner = { canonical_id: await withId(kind, more)(core, name), mount_accessor: accessorOf(core) };
    return withId(`${kind}-alias`, owner)(core, name);
  };
const totp: Create = async (core) =>
  (await core.post("identity/mfa/method/totp", { issuer: "example" })).data.method_id;
const enforcement = named("mfa/login-enforcement", async (core) => ({
  mfa_method_ids: [await totp(core, "")],
  auth_method_types: ["open"],
}));

/** The lists that show an item, and the paths that read it. */
const KINDS: readonly (readonly [Create, lists: string[], paths: string[]])[] = [
  [withId("entity"), ["entity/id", "entity/name"], ["entity/id/KEY", "entity/name/hidden"]],
  [withId("group"), ["group/id", "group/name"], ["group/id/KEY", "group/name/hidden"]],
  [aliasOf("entity"), ["entity-alias/id", "alias/id"], ["entity-alias/id/KEY", "persona/id/KEY"]],
  [aliasOf("group", { type: "external" }), ["group-alias/id"], ["group-alias/id/KEY"]],
  [totp, ["mfa/method", "mfa/method/totp"], ["mfa/method/KEY", "mfa/method/totp/KEY"]],
  [enforcement, ["mfa/login-enforcement"], ["mfa/login-enforcement/KEY"]],
  [named("oidc/client"), ["oidc/client"], ["oidc/client/KEY"]],
  [named("oidc/provider"), ["oidc/provider"], ["oidc/provider/KEY"]],
];

async function listWith(core: TestCore, path: string, ...rules: string[]) {
  const policy = { name: "lister", text: rules.join("\n"), version: 1, casRequired: false, modifiedAtMs: 0 };
  await core.node.turns.during(
    core.thread.transactor.run((transaction) => writePolicy(transaction, "root", policy)),
  );
  const { auth } = await core.post("auth/token/create", { policies: ["lister"] });
  return (await core.list(path, auth.client_token)).data;
}

for (const [create, lists, paths] of KINDS)
  test(`a deny rule on an item hides only its details in identity/${lists[0]}`, async () => {
    const core = await identityCore({}, { policyTexts: {} });
    const key = await create(core, "hidden");
    await create(core, "shown");
    for (const list of lists.map((one) => `identity/${one}`)) {
      const all = (await core.list(list)).data;
      assert.deepEqual(await listWith(core, list, rule(list, "list")), all);
      const { [key]: hidden, ...others } = all.key_info;
      assert.ok(hidden, list);
      for (const path of paths) {
        const deny = rule(`identity/${path.replace("KEY", key)}`, "deny");
        const expected = { keys: all.keys, key_info: others };
        assert.deepEqual(await listWith(core, list, rule(list, "list"), deny), expected, `${list}, ${path}`);
      }
    }
  });

test("a broad deny rule that a more specific rule overrides hides nothing", async () => {
  const core = await identityCore({}, { policyTexts: {} });
  const id = await withId("entity")(core, "ada");
  const rules = [rule("identity/*", "deny"), rule("identity/entity/id/*", "list")];
  assert.equal((await listWith(core, "identity/entity/id", ...rules)).key_info[id].name, "ada");
});
