import assert from "node:assert/strict";
import { test } from "node:test";
import { certificateIn } from "#lib/templates/vault/existing-certificate.ts";
import { chainsAmong } from "#lib/templates/vault/issuer-chain.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";

const [root, otherRoot] = [await TestAuthority.root("CN=root"), await TestAuthority.root("CN=other")];
const ca = await root.intermediate("CN=ca");
const crossSigned = await otherRoot.issue({ subject: "CN=ca", isCa: true, keys: ca.own.keys });
const { pem, keyPem } = await ca.issue({ subject: "CN=web" });
const chain = [ca.own, root.own].map((one) => `${one.pem}\n`);
const call = { kind: "certificate", path: "pki/issue/web", data: { common_name: "web" } } as const;
const { response } = certificateIn([pem, keyPem, ca.own.pem].join("\n"), call) ?? assert.fail();

test("among cross-signed issuers, the one in the file is kept", () => {
  assert.deepEqual(chainsAmong([[crossSigned.pem, otherRoot.own.pem], chain], response, {}), [chain]);
});

test("remove_roots_from_chain omits the root", () => {
  assert.deepEqual(chainsAmong([chain], response, { remove_roots_from_chain: "true" }), [[chain[0]]]);
});

test("without a CA in the file, all cross-signed issuers are possible", () => {
  assert.equal(chainsAmong([[crossSigned.pem], chain], { ...response, caChain: [] }, {}).length, 2);
});
