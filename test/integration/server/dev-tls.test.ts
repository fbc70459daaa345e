import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "#test/server/server-process.ts";

test("-dev-tls puts its certificate into a folder that is not there yet", async (t) => {
  const parent = mkdtempSync(join(tmpdir(), "dev-tls-"));
  t.after(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, "new");
  await using server = await ServerProcess.start({ dev: ["-dev-tls", `-dev-tls-cert-dir=${folder}`] });
  assert.ok(existsSync(join(folder, "vault-ca.pem")), server.output);
});
