import assert from "node:assert/strict";
import { test } from "node:test";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { longestBlockMs } from "#test/thread-time.ts";
import { done, ROOT, withPki } from "./pki-stage.ts";

/** Roots that share a name and have no key IDs, each with an intermediate: only signatures tell them apart. */
async function withRotatedRoots(count: number) {
  const pems: string[] = [];
  for (let at = 0; at < count; at++) {
    const root = await TestAuthority.root();
    pems.push(root.own.pem, (await root.intermediate(`CN=${at}`)).own.pem);
  }
  const core = await withPki();
  return {
    core,
    pems,
    importAll: () => done(core.post("pki/issuers/import/cert", { pem_bundle: pems.join("\n") })),
  };
}

test("an intermediate's chain has only the root that signed it, until that is deleted", async () => {
  const { core, pems, importAll } = await withRotatedRoots(3);
  const ids = (await importAll()).imported_issuers;
  const chain = async () =>
    (await done(core.get(`pki/issuer/${ids[3]}`))).ca_chain.map((pem: string) => pem.trim());
  assert.deepEqual(await chain(), [pems[3], pems[2]]);
  await done(core.delete(`pki/issuer/${ids[2]}`));
  assert.deepEqual(await chain(), [pems[3]]);
});

test("adding and deleting among many issuers does not block the thread", async () => {
  const { core, importAll } = await withRotatedRoots(80);
  const blockedMs = await longestBlockMs(async () => {
    await importAll();
    await done(core.post("pki/root/generate/internal", ROOT));
    await done(core.delete("pki/root"));
  });
  assert.ok(blockedMs < 250, `${blockedMs} ms`);
});
