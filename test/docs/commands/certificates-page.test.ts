// The way through docs/secrets/pki.md, as a newcomer types it.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "#test/server/server-process.ts";
import { foreignTool, runTool } from "../../compatibility/foreign-tool.ts";

const ROOT = join(import.meta.dirname, "../../..");
/** A CA; a server's certificate; its revocation. */
const BLOCKS = 3;

const missing = ["jq", "curl"].map((name) => foreignTool(name, ["--version"]).skip).find((skip) => skip);

test("the page of certificates leads from a root to a revoked certificate", {
  skip: missing ?? false,
}, async () => {
  const page = readFileSync(join(ROOT, "docs/secrets/pki.md"), "utf8");
  const commands = [...page.matchAll(/^```sh\n([^`]*)^```/gm)].slice(0, BLOCKS).map(([, block]) => block);
  await using server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
  const folder = mkdtempSync(join(tmpdir(), "coffer-page-"));
  try {
    const env = {
      PATH: `${join(ROOT, "bin")}:${process.env.PATH}`,
      HOME: folder,
      VAULT_ADDR: server.address,
      VAULT_TOKEN: "root",
    };
    // The last command is to fail.
    const script = commands
      .join("\n")
      .trimEnd()
      .replace(/\n(.*)$/, "\n! $1");
    const printed = await runTool("sh", ["-ec", `exec 2>&1\n${script}`], { cwd: folder, env });
    assert.match(printed, /^web\.pem: OK$/m);
    assert.match(printed, /certificate revoked/);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
