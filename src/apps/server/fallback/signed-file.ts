// A file on the untrusted data volume, authenticated with a key from another volume.
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { hmacSha256 } from "#lib/crypto/sha256.ts";

export class SignedFile {
  readonly path: string;
  readonly #keyPath: string;

  constructor(path: string, keyPath: string) {
    this.path = path;
    this.#keyPath = keyPath;
  }

  /** Uses the key's current content. @throws Error */
  mac(text: string): string {
    const key = readFileSync(this.#keyPath);
    if (key.length === 0) throw new Error(`${this.#keyPath} is empty`);
    const mac = hmacSha256(key, `coffer saved configuration\n${text}`).toHex();
    key.fill(0);
    return mac;
  }

  /** @throws Error */
  read(): string {
    const [mac, text = ""] = readFileSync(this.path, "utf8").split("\n");
    if (mac !== this.mac(text)) throw new Error(`it was modified, or ${this.#keyPath} has changed`);
    return text;
  }

  /** @param text one line @throws Error */
  write(text: string): void {
    const temporary = `${this.path}.new`;
    rmSync(temporary, { force: true });
    writeFileSync(temporary, `${this.mac(text)}\n${text}`, { flag: "wx", mode: 0o600, flush: true });
    renameSync(temporary, this.path);
  }

  /** @throws Error */
  remove(): void {
    rmSync(this.path, { force: true });
  }
}
