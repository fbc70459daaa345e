import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { POLICIES_GENERATION_KEY } from "#core/policies/policy-record.ts";
import { may, policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import {
  invalid,
  list,
  patch,
  read,
  rejection,
  POLICY_TEXT as TEXT,
  write,
} from "#test/policies/policy-requests.ts";

const NOW = "2026-01-02T03:04:05.000Z";

describe("reading and writing", () => {
  test("a policy is written without an answer and read back under both paths", async () => {
    const harness = new PolicyHarness();
    assert.deepEqual(await write(harness, "p"), { response: undefined, warnings: [] });
    const shown = {
      name: "p",
      version: 1,
      cas_required: false,
      allow_wildcards_in_identity_templates: false,
      allow_slashes_in_identity_templates: false,
      exact_allowed_parameters: false,
      modified: NOW,
    };
    assert.deepEqual(await read(harness, "policies/acl/p"), { ...shown, policy: TEXT });
    assert.deepEqual(await read(harness, "policy/p"), { ...shown, rules: TEXT });
  });

  test("templates may take values with slashes, if the policy says so", async () => {
    const harness = new PolicyHarness();
    const project = "identity.entity.aliases.jwt_1.metadata.project_path";
    const policy = policyText({ [`secret/{{${project}}}/*`]: "read" });
    const slashes = "allow_slashes_in_identity_templates";
    const { warnings, response } = await write(harness, "ci", { policy, [slashes]: true });
    assert.match([...warnings, ...(response?.warnings ?? [])].join(), /gets access to paths under a/);
    const templates = { valueOf: () => "shop/web" };
    const reads = (path: string) => may(harness.policies.aclFor("root", ["ci"], templates), "read", path);
    assert.equal(reads("secret/shop/web/db"), true);
    assert.equal(reads("secret/shop/other/db"), false);
    await patch(harness, "ci", { cas_required: false });
    assert.equal((await read(harness, "policies/acl/ci"))?.[slashes], true);
    await write(harness, "ci", { policy, [slashes]: false });
    assert.equal((await read(harness, "policies/acl/ci"))?.[slashes], false);
    assert.equal(reads("secret/shop/web/db"), false);
    await assert.rejects(
      write(harness, "ci", { policy, allow_wildcards_in_identity_templates: true }),
      invalid(/^allow_wildcards_in_identity_templates cannot be true/),
    );
  });

  test("what is not there is nothing to read, and nothing to delete", async () => {
    const harness = new PolicyHarness();
    for (const path of ["policies/acl/p", "policy/p"]) assert.equal(await read(harness, path), undefined);
    assert.equal((await harness.ask("delete", "policies/acl/p")).response, undefined);
  });

  test("a deleted policy is gone, and begins at version 1 again", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p");
    await write(harness, "p");
    await harness.ask("delete", "policy/p");
    assert.equal(await read(harness, "policies/acl/p"), undefined);
    await write(harness, "p");
    assert.equal((await read(harness, "policies/acl/p"))?.version, 1);
  });

  test("base64 is stored as what it stands for", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p", { policy: new TextEncoder().encode(TEXT).toBase64() });
    assert.equal((await read(harness, "policies/acl/p"))?.policy, TEXT);
  });

  test("a policy that cannot be parsed is refused and nothing is written", async () => {
    const harness = new PolicyHarness();
    const before = harness.store.get(POLICIES_GENERATION_KEY)?.version;
    await assert.rejects(write(harness, "p", { policy: "path {" }), invalid(/^failed to parse policy: /));
    assert.equal(await read(harness, "policies/acl/p"), undefined);
    assert.equal(harness.store.get(POLICIES_GENERATION_KEY)?.version, before);
  });

  test("a policy must be given", async () => {
    const harness = new PolicyHarness();
    for (const body of [{}, { policy: "" }, { policy: null }]) {
      const empty = invalid("'policy' parameter not supplied or empty");
      await assert.rejects(harness.ask("update", "policies/acl/p", { body }), empty);
      await assert.rejects(harness.ask("update", "policy/p", { body }), empty);
    }
  });

  test("rules is the old name of policy, under the old path alone", async () => {
    const harness = new PolicyHarness();
    const { warnings } = await harness.ask("update", "policy/p", { body: { rules: TEXT } });
    assert.deepEqual(warnings, ["'rules' is deprecated, please use 'policy' instead"]);
    const both = await harness.ask("update", "policy/q", { body: { rules: "nonsense", policy: TEXT } });
    assert.deepEqual(both, { response: undefined, warnings: [] });
    await assert.rejects(
      harness.ask("update", "policies/acl/r", { body: { rules: TEXT } }),
      invalid(/not supplied/),
    );
  });

  test("A4: warnings about the text come with the answer", async () => {
    const { warnings } = await write(new PolicyHarness(), "p", { policy: policyText({ "a/*/b": "read" }) });
    assert.match(warnings[0] ?? "", /'\*' is a wildcard only as the last character/);
  });

  test("every change and no refusal bumps the guard", async () => {
    const harness = new PolicyHarness();
    const version = () => harness.store.get(POLICIES_GENERATION_KEY)?.version ?? 0;
    const steps: [() => Promise<unknown>, boolean][] = [
      [() => write(harness, "p"), true],
      [() => write(harness, "p"), true],
      [() => patch(harness, "p", { cas_required: true }), true],
      [() => harness.ask("delete", "policies/acl/p"), true],
      [() => harness.ask("delete", "policies/acl/p"), false],
      [() => harness.ask("read", "policies/acl/default"), false],
    ];
    for (const [step, bumps] of steps) {
      const before = version();
      await step();
      assert.equal(version() > before, bumps, `${step}`);
    }
  });
});

describe("names", () => {
  test("are lower-case, and a conversion is told", async () => {
    const harness = new PolicyHarness();
    assert.deepEqual((await write(harness, "UPPER")).warnings, ["policy name was converted to upper"]);
    assert.equal((await read(harness, "policies/acl/Upper"))?.name, "upper");
    assert.equal((await write(harness, " upper ")).warnings.length, 1);
    await harness.ask("delete", "policies/acl/UPPER");
    assert.equal(await read(harness, "policies/acl/upper"), undefined);
  });

  test("A7, A8: root is neither written nor deleted, in no spelling", async () => {
    const harness = new PolicyHarness();
    for (const name of ["root", "ROOT", " root", "root "]) {
      await assert.rejects(write(harness, name), invalid('cannot update "root" policy'));
      await assert.rejects(patch(harness, name, { policy: TEXT }), invalid('cannot update "root" policy'));
      await assert.rejects(
        harness.ask("delete", `policies/acl/${name}`),
        invalid('cannot delete "root" policy'),
      );
    }
    for (const name of ["\u{a0}root", "ｒoot", "..", "a/../b", "a\u{200b}"]) {
      await assert.rejects(write(harness, name), invalid(/policy name/), name);
    }
    assert.equal((await read(harness, "policies/acl/root"))?.policy, "");
  });

  test("internal policies are neither written nor deleted", async () => {
    const harness = new PolicyHarness();
    for (const name of ["response-wrapping", "control-group"]) {
      await assert.rejects(write(harness, name), invalid(`cannot update "${name}" policy`));
      await assert.rejects(
        harness.ask("delete", `policy/${name}`),
        invalid(`cannot delete "${name}" policy`),
      );
    }
    assert.match(
      String((await read(harness, "policies/acl/response-wrapping"))?.policy),
      /cubbyhole\/response/,
    );
  });

  test("default may be edited, neither deleted nor made to end", async () => {
    const harness = new PolicyHarness();
    await assert.rejects(
      harness.ask("delete", "policies/acl/default"),
      invalid("cannot delete default policy"),
    );
    await assert.rejects(write(harness, "default", { ttl: "1h" }), invalid(/default policy cannot expire/));
    await write(harness, "default");
    assert.equal((await read(harness, "policies/acl/default"))?.policy, TEXT);
  });

  test("GHSA-fg5x: another spelling of a name is judged as the name it stands for", async () => {
    const harness = new PolicyHarness();
    harness.put(
      "clerk",
      policyText({
        "sys/policies/acl/*": "read update delete patch list",
        "sys/policies/acl/admin": "deny",
        "sys/policies/acl/team/*": "deny",
      }),
    );
    const denied = rejection("permission_denied", "1 error occurred:\n\t* permission denied\n\n");
    for (const name of ["AdMiN", "admin ", " ADMIN", "Team/x"]) {
      const path = `policies/acl/${name}`;
      const asked = { as: ["clerk"], body: { policy: TEXT } };
      for (const operation of ["read", "update", "patch", "delete"] as const) {
        await assert.rejects(
          harness.ask(operation, path, operation === "read" ? { as: ["clerk"] } : asked),
          denied,
          name,
        );
      }
    }
    await assert.rejects(harness.ask("list", "policies/acl/TEAM", { as: ["clerk"] }), denied);
    await harness.ask("update", "policies/acl/Other", { as: ["clerk"], body: { policy: TEXT } });
    assert.deepEqual(
      harness.store.keysBelow("policy/"),
      ["clerk", "default", "other"].map((name) => `policy/root/acl/${name}`),
    );
  });
});

describe("lists", () => {
  test("hold every policy, and root last", async () => {
    const harness = new PolicyHarness();
    for (const name of ["zeta", "team/b", "team/a/x", "alpha"]) await write(harness, name);
    const keys = ["alpha", "default", "team/a/x", "team/b", "zeta", "root"];
    assert.deepEqual(await list(harness, "policies/acl"), { keys });
    assert.deepEqual(await list(harness, "policy"), { keys, policies: keys });
    assert.deepEqual(await read(harness, "policy"), { keys, policies: keys });
  });

  test("below a folder hold its names in full", async () => {
    const harness = new PolicyHarness();
    for (const name of ["team/b", "team/a/x", "teams"]) await write(harness, name);
    assert.deepEqual(await list(harness, "policies/acl/team"), { keys: ["team/a/x", "team/b"] });
    assert.deepEqual(await list(harness, "policy/team/a/"), { keys: ["team/a/x"], policies: ["team/a/x"] });
    assert.equal(await list(harness, "policies/acl/nosuch"), undefined);
    assert.equal(await list(harness, "policies/detailed/acl/nosuch"), undefined);
  });

  test("in detail hold each policy as it is read", async () => {
    const harness = new PolicyHarness();
    await write(harness, "team/b");
    const { policy: defaultText, ...rest } = (await read(harness, "policies/acl/default")) ?? {};
    const data = await list(harness, "policies/detailed/acl");
    assert.deepEqual(data?.keys, ["default", "team/b", "root"]);
    assert.deepEqual(JSON.parse(JSON.stringify(data?.key_info)), {
      default: { ...rest, policy: defaultText },
      "team/b": await read(harness, "policies/acl/team/b"),
      root: await read(harness, "policies/acl/root"),
    });
    assert.deepEqual((await list(harness, "policies/detailed/acl/team"))?.keys, ["team/b"]);
  });

  test("in detail are limited in size", async () => {
    const harness = new PolicyHarness();
    for (let at = 0; at < 70; at++) harness.put(`p${at}`, "#".repeat(500_000));
    await assert.rejects(list(harness, "policies/detailed/acl"), /the policies exceed 32 MiB/);
  });

  test("in detail count the size of the encoded text", async () => {
    const harness = new PolicyHarness();
    for (let at = 0; at < 24; at++) harness.put(`p${at}`, `#${"密".repeat(500_000)}`);
    await assert.rejects(list(harness, "policies/detailed/acl"), /the policies exceed 32 MiB/);
  });

  test("page through storage without leaving anything out", async () => {
    const harness = new PolicyHarness();
    for (let at = 0; at < 2500; at++) harness.put(`p${String(at).padStart(4, "0")}`, "");
    const { keys } = (await list(harness, "policies/acl")) ?? {};
    assert.equal(Array.isArray(keys) && keys.length, 2502);
  });
});
