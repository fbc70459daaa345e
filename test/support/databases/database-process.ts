// Debian's database servers as processes of a test, on loopback, with their data in a folder that goes with them.
import { spawnSync } from "node:child_process";
import { chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type CertificateOptions,
  makeSelfSignedCertificate,
  type NewCertificate,
} from "#lib/crypto/self-signed-certificate.ts";
import { PrintingProcess } from "../server/printing-process.ts";

const START_MS = 60_000;

/** For node:test: false, or why the test is skipped. */
export function missing(...programs: readonly string[]): string | false {
  const absent = programs.find((program) => spawnSync(program, ["--version"], { stdio: "ignore" }).error);
  if (absent && process.env.COFFER_CI) throw new Error(`${absent} is missing: CI needs it`);
  return absent ? `${absent} is not on this machine` : false;
}

/** A folder with a certificate for TLS, and the way to run programs as their owner: some refuse to run as root. */
export class DatabaseFolder {
  readonly path: string;
  readonly caPem: string;
  readonly #prefix: readonly string[];

  private constructor(path: string, caPem: string, prefix: readonly string[]) {
    this.path = path;
    this.caPem = caPem;
    this.#prefix = prefix;
  }

  static async make(user: string): Promise<DatabaseFolder> {
    const path = mkdtempSync(join(tmpdir(), "coffer-database-"));
    const { certificatePem, keyPem } = await makeSelfSignedCertificate({
      names: ["localhost"],
      addresses: ["127.0.0.1"],
    });
    writeFileSync(join(path, "tls.pem"), certificatePem);
    writeFileSync(join(path, "tls.key"), keyPem, { mode: 0o600 });
    // MariaDB deletes the temporary files of others when it starts.
    const ownPlace = ["env", `TMPDIR=${path}`];
    if (process.getuid?.() !== 0) return new DatabaseFolder(path, certificatePem, ownPlace);
    const idOf = (flag: string) => Number(spawnSync("id", [flag, user], { encoding: "utf8" }).stdout);
    const [uid, gid] = [idOf("-u"), idOf("-g")];
    for (const file of [path, join(path, "tls.pem"), join(path, "tls.key")]) chownSync(file, uid, gid);
    const prefix = [...ownPlace, "setpriv", `--reuid=${uid}`, `--regid=${gid}`, "--clear-groups"];
    return new DatabaseFolder(path, certificatePem, prefix);
  }

  /** Writes another certificate, which the server must read again. @returns it */
  async certify(options: CertificateOptions | Omit<NewCertificate, "der">): Promise<string> {
    const made = "keyPem" in options ? options : await makeSelfSignedCertificate(options);
    const { certificatePem, keyPem } = made;
    writeFileSync(join(this.path, "tls.pem"), certificatePem);
    writeFileSync(join(this.path, "tls.key"), keyPem);
    return certificatePem;
  }

  run(program: string, ...args: readonly string[]): void {
    const [first = "", ...rest] = [...this.#prefix, program, ...args];
    const { status, stdout, stderr, error } = spawnSync(first, rest, { encoding: "utf8", cwd: this.path });
    if (status !== 0) throw error ?? new Error(`${program}: ${stdout}${stderr}`);
  }

  /** @returns the process once it listens */
  async start(port: number, program: string, ...args: readonly string[]): Promise<PrintingProcess> {
    const [first = "", ...rest] = [...this.#prefix, program, ...args];
    const started = new PrintingProcess(first, rest);
    const deadline = Date.now() + START_MS;
    while (!(await isOpen(port))) {
      if (started.hasEnded || Date.now() > deadline) throw new Error(`${program}: ${started.output}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    return started;
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => resolve(true)).once("error", () => resolve(false));
    socket.once("connect", () => socket.destroy());
  });
}
