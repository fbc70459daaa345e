import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { LineOutput } from "#lib/logging/line-output.ts";
import { ProgramLog } from "#lib/logging/program-log.ts";

test("a log whose new file cannot be opened goes on in the old one", (t) => {
  t.mock.method(LineOutput.prototype, "write", () => {});
  const folder = mkdtempSync(join(tmpdir(), "coffer-log-"));
  const settings = {
    level: "info",
    format: "standard",
    file: join(folder, "agent.log"),
    rotateBytes: undefined,
    rotateMs: 3_600_000,
    rotateMaxFiles: undefined,
  } as const;
  using log = new ProgramLog(settings, "agent");
  try {
    assert.throws(() => log.reload({ ...settings, file: join(folder, "absent", "agent.log") }), /ENOENT/);
    log.info("still here");
    assert.match(readFileSync(settings.file, "utf8"), /still here/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
