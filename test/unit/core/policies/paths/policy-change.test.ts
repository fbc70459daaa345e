import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { patchPolicy, replacePolicy } from "#core/policies/paths/policy-change.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { invalid, list, patch, read, POLICY_TEXT as TEXT, write } from "#test/policies/policy-requests.ts";

describe("check-and-set", () => {
  const mismatch = invalid("check-and-set parameter did not match the current version");
  test("0 and -1 are right where there is none", async () => {
    const harness = new PolicyHarness();
    await write(harness, "a", { cas: 0 });
    await write(harness, "b", { cas: -1 });
    await assert.rejects(write(harness, "c", { cas: 5 }), mismatch);
    await assert.rejects(write(harness, "c", { cas: -2 }), mismatch);
  });
  test("otherwise the version must be the current one", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p");
    await assert.rejects(write(harness, "p", { cas: 0 }), mismatch);
    await assert.rejects(
      write(harness, "p", { cas: -1 }),
      invalid("check-and-set parameter set to -1 on existing entry"),
    );
    await write(harness, "p", { cas: 1 });
    assert.equal((await read(harness, "policies/acl/p"))?.version, 2);
  });
  test("once required it must be given, until a write says otherwise", async () => {
    const harness = new PolicyHarness();
    const required = invalid("check-and-set parameter required for this call");
    await assert.rejects(write(harness, "p", { cas_required: true }), required);
    await write(harness, "p", { cas_required: true, cas: 0 });
    await assert.rejects(write(harness, "p"), required);
    await assert.rejects(harness.ask("update", "policy/p", { body: { policy: TEXT } }), required);
    await write(harness, "p", { cas: 1 });
    assert.equal((await read(harness, "policies/acl/p"))?.cas_required, false);
    await write(harness, "p");
  });
});

describe("an end", () => {
  test("is given as a time or as a duration, and lasts until the next write", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p", { ttl: "1h" });
    assert.equal((await read(harness, "policies/acl/p"))?.expiration, "2026-01-02T04:04:05.000Z");
    for (const expiration of [
      "2030-01-01T01:00:00+01:00",
      "2030-01-01T00:00:00.000000001Z",
      1893456000,
      "1893456000",
    ]) {
      await write(harness, "p", { expiration });
      assert.equal((await read(harness, "policies/acl/p"))?.expiration, "2030-01-01T00:00:00.000Z");
    }
    await write(harness, "p");
    assert.equal("expiration" in ((await read(harness, "policies/acl/p")) ?? {}), false);
  });
  test("makes a policy unreadable, unlisted and new", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p", { ttl: 60 });
    harness.nowMs += 60_000;
    assert.equal(await read(harness, "policies/acl/p"), undefined);
    assert.deepEqual(await list(harness, "policies/acl"), { keys: ["default", "root"] });
    await assert.rejects(patch(harness, "p", { policy: TEXT }), invalid("policy not found"));
    await write(harness, "p", { cas: 0 });
    assert.equal((await read(harness, "policies/acl/p"))?.version, 1);
  });
  test("must be one, and must be to come", async () => {
    const harness = new PolicyHarness();
    const elapsed = invalid("refusing to update policy as expiration time has already elapsed");
    await assert.rejects(
      write(harness, "p", { ttl: "1h", expiration: "2030-01-01T00:00:00Z" }),
      invalid(/cannot supply both/),
    );
    await assert.rejects(write(harness, "p", { ttl: 0 }), elapsed);
    await assert.rejects(write(harness, "p", { expiration: "2020-01-01T00:00:00Z" }), elapsed);
    for (const expiration of ["x", "", "tomorrow", "2030-13-01T00:00:00Z", true, [], {}]) {
      await assert.rejects(
        write(harness, "p", { expiration }),
        invalid(/field "expiration"/),
        JSON.stringify(expiration),
      );
    }
    await assert.rejects(write(harness, "p", { ttl: "-1h" }), invalid(/field "ttl"/));
  });
});

describe("a patch", () => {
  test("changes what it names and keeps the rest", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p", { ttl: "1h", cas_required: true, cas: 0 });
    assert.deepEqual(await patch(harness, "p", { policy: policyText({ y: "list" }) }), {
      response: {},
      warnings: [],
    });
    const { policy, version, cas_required, expiration } = (await read(harness, "policies/acl/p")) ?? {};
    assert.deepEqual(
      [policy, version, cas_required, expiration],
      [policyText({ y: "list" }), 2, true, "2026-01-02T04:04:05.000Z"],
    );
    await patch(harness, "p", { ttl: "2h", cas: 2 });
    assert.equal((await read(harness, "policies/acl/p"))?.expiration, "2026-01-02T05:04:05.000Z");
  });
  test("takes an end away with null", async () => {
    const harness = new PolicyHarness();
    await write(harness, "p", { ttl: "1h" });
    await patch(harness, "p", { expiration: null });
    assert.equal("expiration" in ((await read(harness, "policies/acl/p")) ?? {}), false);
  });
  test("is refused for what is not there, a wrong version and an empty policy", async () => {
    const harness = new PolicyHarness();
    await assert.rejects(patch(harness, "p", { policy: TEXT }), invalid("policy not found"));
    await write(harness, "p");
    await assert.rejects(patch(harness, "p", { ttl: "1h", cas: 7 }), invalid(/did not match/));
    await assert.rejects(patch(harness, "p", { policy: "" }), invalid(/not supplied or empty/));
  });
});

test("CVE-2026-5006: templates cannot be told to take wildcards", async () => {
  const harness = new PolicyHarness();
  const key = "allow_wildcards_in_identity_templates";
  await assert.rejects(write(harness, "p", { [key]: true }), invalid(/could widen a rule/));
  await write(harness, "p", { [key]: false });
});

describe("a rule that restricts less than it says", () => {
  const policy = policyText({ "a/*": "read", "a/*/b": "deny" });
  test("is rejected with its line and path", async () => {
    await assert.rejects(
      write(new PolicyHarness(), "p", { policy }),
      /as written: line 2: path "a\/\*\/b": /,
    );
  });
  test("is listed only up to a limit", async () => {
    const many = { policy: 'path "//a" {}\n'.repeat(25) };
    await assert.rejects(write(new PolicyHarness(), "p", many), /line 20: [^;]*; and 5 more$/);
  });
  test("stays in a restored policy, whose settings can still be patched", async () => {
    const input = { name: "p", stored: undefined, sent: { policy }, nowMs: 1 };
    const { record } = await replacePolicy({ ...input, isRestored: true });
    const patched = await patchPolicy({ ...input, stored: record, sent: { cas_required: true } });
    assert.equal(patched.record.text, policy);
  });
});
