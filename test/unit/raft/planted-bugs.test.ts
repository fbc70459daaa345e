// `npm run sim -- mutants` takes a while; that its bugs still fit the sources is seen at once.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { transformSync } from "esbuild";
import { PLANTED_BUGS } from "#test/mutants/planted-bugs.ts";
import { ACCOUNT_BUGS } from "#test/whole-cluster/accounts/planted-bugs.ts";
import { CLUSTER_BUGS } from "#test/whole-cluster/planted-bugs.ts";

const ROOT = join(import.meta.dirname, "../../..");

test("every planted bug fits exactly one place of the sources", () => {
  for (const { name, patches } of [...PLANTED_BUGS, ...CLUSTER_BUGS, ...ACCOUNT_BUGS]) {
    for (const { file, find } of patches) {
      const places = readFileSync(join(ROOT, file), "utf8").split(find).length - 1;
      assert.equal(places, 1, `${name}: ${file}`);
    }
  }
});

test("every planted bug compiles", () => {
  for (const { name, patches } of [...PLANTED_BUGS, ...CLUSTER_BUGS, ...ACCOUNT_BUGS]) {
    for (const [file, own] of Map.groupBy(patches, (patch) => patch.file)) {
      const source = readFileSync(join(ROOT, file), "utf8");
      const patched = own.reduce((text, { find, replace }) => text.replace(find, () => replace), source);
      assert.doesNotThrow(() => transformSync(patched, { loader: "ts" }), `${name}: ${file}`);
    }
  }
});
