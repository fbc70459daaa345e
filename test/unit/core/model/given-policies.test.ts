import assert from "node:assert/strict";
import { test } from "node:test";
import { givenPolicies, policyNames } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { probeEngine } from "../pipeline/stage/probe-paths.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const operations = { update: writes(() => undefined), delete: writes(() => undefined) };
const ENGINES = [
  probeEngine("probe", {
    role: {
      fields: { policies: { ...policyNames("Policies."), grantsAccess: "own" } },
      operations,
      storedPolicies: () => ["other"],
    },
    share: {
      fields: { source: { ...text("A path."), grantsAccess: "path" } },
      operations,
      storedSource: () => "other/a",
    },
    client: { fields: { policies: givenPolicies("data/", "Policies.") }, operations },
  }),
  probeEngine("unrelated", {}),
];

/** The caller holds `reader`, a policy that denies `denied`, and `capabilities` on the probes. */
async function aCaller(denied = "", capabilities = "update delete", readable = "secret/*") {
  const core = await aCore({
    engines: ENGINES,
    mounts: [
      { path: "a/", type: "probe" },
      { path: "b/", type: "probe" },
      { path: "kv/", type: "unrelated" },
    ],
    namespaces: ["team/"],
    policyTexts: {
      writer: policyText(
        Object.fromEntries(
          ["a/role", "a/client", "a/share", "team/a/role"].map((path) => [path, capabilities]),
        ),
      ),
      reader: policyText({ "a/data/*": "read", [readable]: "read" }),
      restriction: denied && policyText({ [denied]: "deny" }),
    },
  });
  const token = await childOf(core, { policies: ["writer", "reader", "restriction"] });
  const assign = async (path: string, policies?: string[]) =>
    (await core.post(path, { policies }, token)).errors.join();
  return { core, token, assign };
}

test("without sudo, a caller assigns only policies that it holds in the same namespace", async () => {
  const { core, token, assign } = await aCaller();
  assert.deepEqual([await assign("a/role", ["reader"]), await assign("a/role", [])], ["", ""]);
  assert.match(await assign("a/role", ["reader", "other"]), /only policies that you hold, not "other"$/);
  assert.match(await assign("a/role"), /not "other"$/);
  assert.match(await assign("team/a/role", ["reader"]), /not "reader"$/);
  assert.equal((await core.delete("a/role", token)).status, 204);
});

test("a policy is assigned only with the caller's policies that restrict it", async () => {
  const { assign } = await aCaller("secret/admin");
  assert.match(
    await assign("a/role", ["reader"]),
    /must also assign your policies that restrict these: "restriction"/,
  );
  assert.equal(await assign("a/role", ["reader", "restriction"]), "");
});

test("a deny rule for all mounts restricts a policy that reads a whole mount", async () => {
  const { assign } = await aCaller("+/x");
  assert.match(await assign("a/role", ["reader"]), /restrict these: "restriction"/);
});

test("with sudo, a caller assigns any policy", async () => {
  const { assign } = await aCaller("secret/admin", "update sudo");
  assert.equal(await assign("a/role", ["reader", "other"]), "");
});

for (const [denied, restricts] of Object.entries({
  "b/data/x": true,
  "+/x": true,
  "later/data/x": true,
  "b/other/x": false,
  "kv/data/x": false,
  "later/x": false,
  "team/b/data/x": false,
}))
  test(`a deny rule on ${denied} ${restricts ? "restricts" : "does not restrict"} reads that can include other paths`, async () => {
    const { assign } = await aCaller(denied, undefined, "secret/a");
    assert.equal((await assign("a/client", ["reader"])).includes('"restriction"'), restricts);
    assert.equal(await assign("a/role", ["reader"]), "");
  });

test("a caller delegates only a source that it may read, also if the source is already stored", async () => {
  const { core, token } = await aCaller();
  const statusWith = async (source?: string) => (await core.post("a/share", { source }, token)).status;
  assert.deepEqual(
    [await statusWith("secret/a"), await statusWith("other/a"), await statusWith()],
    [204, 403, 403],
  );
});
