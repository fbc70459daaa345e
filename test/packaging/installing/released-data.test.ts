// Data that earlier releases stored still opens, and their routes and fields still exist.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";

const ROOT = join(import.meta.dirname, "../../..");
/** The recorded data of each release and the script that checks it are kept outside the repository. */
const RELEASED = process.env.COFFER_RELEASED ?? join(ROOT, "../shared/released");
const CHECK = join(RELEASED, "check.mjs");

if (!existsSync(CHECK)) {
  test("released data opens", {
    skip: `${CHECK} does not exist; set COFFER_RELEASED to its folder`,
  }, () => {});
} else {
  for (const entry of readdirSync(RELEASED, { withFileTypes: true }).filter((one) => one.isDirectory())) {
    test(`data and API of release ${entry.name} still work`, async ({ signal }) => {
      const check = spawn(process.execPath, [CHECK, ROOT, entry.name], {
        signal,
        stdio: ["ignore", "ignore", "pipe"],
      });
      const [differences, [code]] = await Promise.all([text(check.stderr), once(check, "close")]);
      assert.equal(code, 0, differences);
    });
  }
}
