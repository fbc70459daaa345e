// Tokens of SoftHSM (Debian's package softhsm2) in a folder of their own.
import { execFileSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TokenModuleOptions, TokenModules } from "#integrations/pkcs11/token-module.ts";

const LIBRARY = "/usr/lib/softhsm/libsofthsm2.so";
export const PIN = "canary-of-the-pin-4321";

/** For `skip`: what is missing. The gate needs it. */
export const withoutSoftHsm = existsSync(LIBRARY) ? false : "softhsm2 is not installed";
if (withoutSoftHsm && process.env.COFFER_CI) throw new Error(`${withoutSoftHsm}: CI needs it`);

export class SoftHsm implements Disposable {
  readonly library = LIBRARY;
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-softhsm-"));
  /** For processes that load the library. */
  readonly environment: Readonly<Record<string, string>>;

  constructor(...labels: readonly string[]) {
    const tokens = join(this.folder, "tokens");
    const settings = join(this.folder, "softhsm2.conf");
    mkdirSync(tokens);
    writeFileSync(
      settings,
      `directories.tokendir = ${tokens}\nobjectstore.backend = file\nlog.level = ERROR\n`,
    );
    this.environment = { SOFTHSM2_CONF: settings };
    for (const label of labels) {
      const pins = ["--so-pin", "officer", "--pin", PIN];
      execFileSync("softhsm2-util", ["--init-token", "--free", "--label", label, ...pins], {
        env: { ...process.env, ...this.environment },
      });
    }
  }

  importAesKey(token: string, { label, id }: { readonly label: string; readonly id: string }): void {
    const file = join(this.folder, "key");
    // softhsm2-util reads the key as a line of text, so a random line break or NUL would cut it.
    writeFileSync(file, crypto.randomUUID().replaceAll("-", ""));
    const names = ["--token", token, "--label", label, "--id", id];
    execFileSync("softhsm2-util", ["--import", file, "--aes", ...names, "--pin", PIN], {
      env: { ...process.env, ...this.environment },
    });
  }

  /** Also if another pair has the ID. @returns the public key's x coordinate, as in a JWK */
  importKeyPair(
    token: string,
    { label, id }: { readonly label: string; readonly id: string },
    ...flags: readonly string[]
  ): string {
    const file = join(this.folder, "key");
    const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
    writeFileSync(file, privateKey.export({ type: "pkcs8", format: "pem" }));
    const names = ["--token", token, "--label", label, "--id", id];
    execFileSync("softhsm2-util", ["--import", file, "--force", ...flags, ...names, "--pin", PIN], {
      env: { ...process.env, ...this.environment },
    });
    return privateKey.export({ format: "jwk" }).x ?? "";
  }

  /** With the ID 01, also if another key has it. */
  importRsaKey(token: string, label: string, ...flags: readonly string[]): void {
    const file = join(this.folder, "key");
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    writeFileSync(file, privateKey.export({ type: "pkcs8", format: "pem" }));
    const names = ["--token", token, "--label", label, "--id", "01"];
    execFileSync("softhsm2-util", ["--import", file, "--force", ...flags, ...names, "--pin", PIN], {
      env: { ...process.env, ...this.environment },
    });
  }

  modules(options: Partial<TokenModuleOptions> = {}): TokenModules {
    return new TokenModules({
      program: new URL("../../../src/apps/server/threads/token-process.ts", import.meta.url),
      environment: { ...process.env, ...this.environment },
      ...options,
    });
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
