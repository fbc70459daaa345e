// Debian's Samba as the Active Directory domain corp.example. Its LDAP ports are fixed, so it needs root and
// gets a loopback address of its own.
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Client, InvalidCredentialsError } from "ldapts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { until } from "#test/until.ts";
import { PrintingProcess, START_MS } from "../server/printing-process.ts";

const SAMBA = "/usr/sbin/samba";

export const DOMAIN = "corp.example";
export const USERS = "CN=Users,DC=corp,DC=example";
/** The first password of every account. */
export const PASSWORD = "First-pw-1";

/** For node:test: false, or why the test is skipped. */
export function sambaMissing(): string | false {
  if (!existsSync(SAMBA)) return "samba is not on this machine";
  return process.getuid?.() === 0 ? false : "samba needs root";
}

export class Samba implements AsyncDisposable {
  readonly url: string;
  readonly caPem: string;
  readonly #folder: string;
  readonly #process: PrintingProcess;

  private constructor(folder: string, address: string, caPem: string) {
    this.url = `ldaps://${address}:636`;
    this.caPem = caPem;
    this.#folder = folder;
    const options = Object.entries({
      "server services": "ldap",
      interfaces: `${address}/8`,
      "bind interfaces only": "yes",
      "pid directory": folder,
      "ncalrpc dir": join(folder, "ncalrpc"),
      "log file": join(folder, "log"),
      "tls certfile": join(folder, "tls.pem"),
      "tls keyfile": join(folder, "tls.key"),
      "tls cafile": join(folder, "tls.pem"),
      "old password allowed period": "0",
    }).map(([name, value]) => `--option=${name}=${value}`);
    const args = ["--interactive", "--model=single", "-s", join(folder, "etc/smb.conf"), ...options];
    this.#process = new PrintingProcess(SAMBA, args);
  }

  /** @param commands of `samba-tool`, such as `group add ops` */
  static async start(commands: readonly string[]): Promise<Samba> {
    const folder = mkdtempSync(join(tmpdir(), "coffer-samba-"));
    const address = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
    const made = await makeSelfSignedCertificate({ names: ["localhost"], addresses: [address] });
    writeFileSync(join(folder, "tls.pem"), made.certificatePem);
    writeFileSync(join(folder, "tls.key"), made.keyPem, { mode: 0o600 });
    const tool = (...args: string[]) => execFileSync("samba-tool", args, { stdio: "pipe" });
    tool(
      ...["domain", "provision", "-s", "/dev/null", `--targetdir=${folder}`, `--realm=${DOMAIN}`],
      ...["--domain=CORP", "--host-name=dc", "--dns-backend=NONE", `--adminpass=${PASSWORD}`],
      "--option=vfs objects=dfs_samba4 acl_xattr xattr_tdb",
    );
    for (const command of commands) tool(...command.split(" "), "-s", join(folder, "etc/smb.conf"));
    const samba = new Samba(folder, address, made.certificatePem);
    await until("Samba accepts a bind", () => samba.#isReady(), START_MS);
    return samba;
  }

  async #isReady(): Promise<true | undefined> {
    if (this.#process.hasEnded) throw new Error(`samba: ${this.#process.output}`);
    return (await this.accepts("Administrator", PASSWORD).catch(() => false)) || undefined;
  }

  async accepts(name: string, password: string): Promise<boolean> {
    const client = new Client({ url: this.url, tlsOptions: { ca: this.caPem } });
    try {
      await client.bind(`${name}@${DOMAIN}`, password);
      return true;
    } catch (error) {
      if (error instanceof InvalidCredentialsError) return false;
      throw error;
    } finally {
      await client.unbind();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
