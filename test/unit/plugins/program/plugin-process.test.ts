// A program that is no plugin: the rejection shows what it printed, and so what it could see.
import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { sha256 } from "#lib/crypto/sha256.ts";
import { startPlugin } from "#plugins/program/plugin-process.ts";
import { findPluginUsers } from "#plugins/program/plugin-users.ts";
import { recordingLogger } from "#test/recording-logger.ts";

const logger = recordingLogger();
const directory = mkdtempSync(join(tmpdir(), "plugin-process-"));
after(() => rmSync(directory, { recursive: true }));
chmodSync(directory, 0o755);
const secret = join(directory, "secret");
writeFileSync(secret, "hidden", { mode: 0o600 });

/** The first line that the program prints. */
async function printed(script: string): Promise<string> {
  const text = `#!/bin/sh\n${script}\n`;
  writeFileSync(join(directory, "program"), text, { mode: 0o755 });
  const program = {
    command: "program",
    sha256: sha256(text).toHex(),
    kind: "backend",
    args: [],
    env: [],
  } as const;
  const plugins = { directory, users: findPluginUsers({ first: 60_700, last: 60_709 }, logger) };
  const options = { plugins, logger, monotonicMs: () => performance.now() };
  const rejection = await startPlugin(program, options).catch((error: Error) => error.message);
  return /it printed "(.*)"/.exec(String(rejection))?.[1] ?? String(rejection);
}

const needsRoot = { skip: process.getuid?.() === 0 ? false : "only root may start programs as other users" };

test(
  "a plugin runs as a user who can read neither the server's files nor its environment",
  needsRoot,
  async () => {
    assert.match(await printed("id -u"), /^607\d\d$/);
    assert.equal(await printed(`cat ${secret} 2>/dev/null || echo refused`), "refused");
    assert.equal(await printed("cat /proc/$PPID/environ 2>/dev/null || echo refused"), "refused");
  },
);

test("its home is its private folder, which no other user may enter", needsRoot, async () => {
  assert.equal(
    await printed('[ "$HOME" = "$TMPDIR" ] && stat -c "%a %u" "$HOME" | sed "s/$(id -u)/own/"'),
    "700 own",
  );
});
