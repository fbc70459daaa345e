import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { auditedCore, declaredFile } from "./stage/audited-core.ts";

test("each device has the whole entry of a large response before the client gets it", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-audit-"));
  const [hashed, raw] = [join(directory.path, "hashed"), join(directory.path, "raw")];
  const { core, audit } = await auditedCore({
    declared: [declaredFile("hashed/", hashed), declaredFile("raw/", raw, { log_raw: "true" })],
  });
  // The hashes exceed 4 MiB, above which an entry is joined from chunks.
  const value = { é: "ü\0", lists: Array(10).fill(Array(6000).fill("")) };
  await core.post("b/box/a", { value });
  assert.deepEqual((await core.get("b/box/a")).data, value);
  const [ofHashed, ofRaw] = [hashed, raw].map(
    (file) => JSON.parse(readFileSync(file, "utf8").split("\n").at(-2) ?? "").response,
  );
  const hash = (text: string) => audit.logs.find(({ device }) => device === "hashed/")?.hash(text);
  assert.deepEqual(ofHashed.data, { é: hash(value.é), lists: Array(10).fill(Array(6000).fill(hash(""))) });
  assert.deepEqual([ofRaw.data, ofRaw.warnings], [value, ["only a test"]]);
  audit.close();
});
