// Watches the files of a listener's certificate, so that a renewed one is used without a signal.
import { fileFingerprint } from "#lib/client/file-fingerprints.ts";

export interface CertificateWatchOptions {
  files: readonly string[];
  everyMs: number;
  /** @throws when the new files cannot be used yet. They are tried again after the next interval. */
  take(): void;
  /** Called once for each state of the files that cannot be used. */
  failed(error: Error): void;
}

export class CertificateWatch {
  readonly #options: CertificateWatchOptions;
  readonly #timer: NodeJS.Timeout;
  #taken: string;
  #rejected = "";

  constructor(options: CertificateWatchOptions) {
    this.#options = options;
    this.#taken = this.#check();
    this.#timer = setInterval(() => this.#compare(), options.everyMs);
    this.#timer.unref();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #compare(): void {
    const found = this.#check();
    if (found === this.#taken) return;
    try {
      this.#options.take();
      this.#taken = found;
    } catch (error) {
      // Possibly an incomplete renewal: the new certificate is there, but its key is not.
      if (found !== this.#rejected) this.#options.failed(error as Error);
      this.#rejected = found;
    }
  }

  #check(): string {
    return fileFingerprint(this.#options.files);
  }
}
