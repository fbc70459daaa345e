// The vendors' libraries judge which identity, region and endpoint Coffer chooses in real environments. Both
// sides use their default addresses, so they run in a network namespace that contains only mocks.
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import type { Choices } from "#test/clouds/credential-chain/choices.ts";
import { ENVIRONMENTS } from "#test/clouds/credential-chain/environments.ts";
import { inOwnNetwork, withoutOwnNetwork } from "#test/own-network.ts";

const PROGRAM = join(import.meta.dirname, "../support/clouds/credential-chain/choices.ts");

describe("the credential chain", { skip: withoutOwnNetwork() }, () => {
  let choices: Choices;
  before(async () => {
    choices = await inOwnNetwork(PROGRAM);
  });

  for (const { cloud, name, identity, kept } of ENVIRONMENTS)
    test(`${cloud}: ${name}`, () => {
      const { vendor, seal, mount } = choices.byName[`${cloud}: ${name}`] ?? assert.fail();
      assert.equal(vendor.identity, identity);
      assert.deepEqual(seal, { ...vendor, ...kept });
      if (kept) assert.notDeepEqual(seal, vendor, "the difference no longer exists");
      if (mount) assert.deepEqual(mount, { identity: seal.identity, issuer: seal.issuer });
    });

  test("AWS_CA_BUNDLE makes STS and KMS trusted", () => {
    assert.equal(choices.withoutBundle.identity, "none");
    assert.equal(choices.withBundle.identity, "role-pod");
  });

  test("a key in another region is used there, with credentials from the pod's region", () => {
    assert.deepEqual(choices.otherRegion, {
      identity: "role-pod",
      issuer: "sts.eu-central-1.amazonaws.com",
      endpoint: "kms.us-west-2.amazonaws.com",
      region: "us-west-2",
    });
  });
});
