import assert from "node:assert/strict";
import { test } from "node:test";
import type { ImportKind, Metafile } from "esbuild";
import { optionalAtStartup } from "../../../scripts/build/server-core.ts";

const PKI = "src/engines/pki/roles/role.ts";

function aBundle(kind: ImportKind): Metafile["outputs"] {
  const chunk = (file: string) => ({ bytes: 1, exports: [], inputs: { [file]: { bytesInOutput: 1 } } });
  return {
    main: { ...chunk("main.ts"), entryPoint: "main.ts", imports: [{ path: "kv", kind: "import-statement" }] },
    kv: { ...chunk("src/engines/kv/kv-engine.ts"), imports: [{ path: "pki", kind }] },
    pki: { ...chunk(PKI), imports: [] },
  };
}

test("an indirect static import of an optional feature is reported", () => {
  assert.deepEqual(optionalAtStartup(aBundle("import-statement"), ["main.ts"]), [PKI]);
});

test("a feature that loads on first use is allowed", () => {
  assert.deepEqual(optionalAtStartup(aBundle("dynamic-import"), ["main.ts"]), []);
});

test("a renamed entry point fails the check", () => {
  assert.throws(() => optionalAtStartup(aBundle("dynamic-import"), ["old.ts"]), /no entry point old\.ts/);
});
