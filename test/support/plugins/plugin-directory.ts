// A plugin directory for a test, with one of the plugins that lie beside this file.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { sha256 } from "#lib/crypto/sha256.ts";

export class PluginDirectory implements Disposable {
  readonly root = mkdtempSync(join(tmpdir(), "plugin-directory-"));
  readonly path = join(this.root, "plugins");
  /** The accounts that the ledger has made. */
  readonly ledger = join(this.root, "ledger");

  readonly #program: string;

  /** @param program beside this file */
  constructor(program = "ledger-plugin.ts") {
    this.#program = join(import.meta.dirname, program);
    mkdirSync(this.path);
    mkdirSync(this.ledger);
    this.write("ledger");
  }

  /** For the configuration of a server. Its plugins run as its own user, since others may not enter the checkout. */
  get config(): string {
    return `plugin_directory = "${this.path}"\nplugin_user = "${userInfo().username}"\n`;
  }

  get accounts(): string[] {
    return readdirSync(this.ledger);
  }

  /** The roles of all accounts that were ever made, also of those that are gone. */
  get history(): string[] {
    return readFileSync(`${this.ledger}-history`, "utf8").trim().split("\n");
  }

  /** A file that runs the ledger. @param more makes it another file with another hash */
  write(name: string, more = ""): void {
    const run = `exec "${process.execPath}" --no-warnings "${this.#program}"`;
    writeFileSync(join(this.path, name), `#!/bin/sh\n${more}\n${run}\n`, { mode: 0o755 });
  }

  /** What registers a file. */
  registration(name = "ledger", env: readonly string[] = []) {
    const hash = sha256(readFileSync(join(this.path, name))).toHex();
    return { command: name, sha256: hash, env: [`LEDGER=${this.ledger}`, ...env] };
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}
