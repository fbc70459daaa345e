// Anyone who writes a file there may have the server run it (CVE-2025-6000).
import assert from "node:assert/strict";
import fs, { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ownFolders } from "#apps/server/main/thread-data.ts";
import { AuditPathRules } from "#core/audit/audit-path-policy.ts";

test("no audit file lies in the folder of plugins, by whatever way", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-own-folders-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string) => join(folder, name);
  mkdirSync(at("plugins"));
  symlinkSync(at("plugins"), at("link"));
  const settings = { dataDirectory: at("data"), programDirectory: at("program") };
  for (const directory of [at("plugins"), at("link")]) {
    const rules = new AuditPathRules({ forbidden: ownFolders(settings, { directory }), files: fs });
    for (const path of ["plugins/audit.log", "link/audit.log", "link/below/audit.log"])
      assert.throws(() => rules.admit(at(path), ""), /a directory that the server reads/, path);
    rules.admit(at("audit.log"), "");
  }
});

test("no audit file becomes a part of the configuration at the next start", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-own-folders-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const rules = new AuditPathRules({ forbidden: [], configuration: [folder], files: fs });
  for (const name of ["more.hcl", "audit.json"])
    assert.throws(() => rules.admit(join(folder, name), ""), /reads as its configuration/, name);
  for (const name of ["audit.log", "below/audit.json"]) rules.admit(join(folder, name), "");
});
