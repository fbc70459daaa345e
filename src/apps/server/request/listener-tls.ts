// Keeps a listener's certificate and client CAs up to date with their files. Each is loaded on its own, so
// that an unusable CA file cannot block a renewal, nor an unusable certificate the removal of a CA.

import { readFileSync } from "node:fs";
import type { ChainValidity } from "#core/verification/conditions/node-rules.ts";
import type { Logger } from "#lib/base/logger.ts";
import { fileFingerprint } from "#lib/client/file-fingerprints.ts";
import { readCertificates } from "#lib/crypto/x509/certificate.ts";
import type { Listener } from "#lib/http/listener.ts";
import { readTlsFiles, type TlsOptions } from "#lib/http/tls-options.ts";
import type { ServedListener } from "../listener-certificates/served-listener.ts";

interface CertificateWatchOptions {
  files: readonly string[];
  everyMs: number;
  /** @throws when the new files cannot be used yet. They are tried again after the next interval. */
  take(): void;
  /** Called once for each state of the files that cannot be used. */
  failed(error: Error): void;
}

/** Watches a listener's certificate files, so that a renewal takes effect without a signal. */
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

type TlsConfig = NonNullable<ServedListener["tls"]>;

interface ListenerTlsOptions {
  readonly listener: Pick<Listener, "setTls">;
  readonly logger: Logger;
}

export class ListenerTls {
  readonly #options: ListenerTlsOptions;
  /** The files and their check interval are from the last reload; all other settings are from startup. */
  #config: TlsConfig;
  #served: TlsOptions;
  #watches: readonly CertificateWatch[] = [];

  /** @param served what the listener was created with; the files may have changed since */
  constructor(config: TlsConfig, served: TlsOptions, options: ListenerTlsOptions) {
    this.#options = options;
    this.#config = config;
    this.#served = served;
    this.#watch();
    for (const reason of this.#loadFiles({ mayRemoveAllCas: false }))
      options.logger.warn("the changed TLS files cannot be used", { reason });
  }

  get validity(): ChainValidity {
    const chain = readCertificates(this.#served.certificate).flatMap((one) =>
      one ? [{ startMs: one.notBeforeMs, endMs: one.notAfterMs }] : [],
    );
    const [own = { startMs: 0, endMs: 0 }] = chain;
    return { ...own, chain };
  }

  /** SIGHUP. @throws Error that names the files that cannot be used; the others are in use */
  reload(config: TlsConfig): void {
    const { certFile, keyFile, keyPassphraseFile, clientCaFile, clientCertificates, reloadIntervalMs } =
      config;
    this.#config = { ...this.#config, certFile, keyFile, keyPassphraseFile, clientCaFile, reloadIntervalMs };
    // The requirement lasts until a restart. Without its CAs, it would admit the clients of public CAs.
    const keepsCas = this.#config.clientCertificates === "required" && clientCertificates !== "required";
    if (clientCaFile === undefined && !keepsCas) this.#serve({ ...this.#served, clientCa: undefined });
    this.#watch();
    const failures = this.#loadFiles({ mayRemoveAllCas: true });
    if (failures.length > 0) throw new Error(failures.join("; "));
  }

  get served(): TlsOptions {
    return this.#served;
  }

  /** Serves what another thread serves, since the files may be unusable by now, or not meant for use yet. */
  inherit(served: TlsOptions): void {
    this.#serve(served);
    // The other thread may be about to notice a change that preceded this thread's watch.
    if (this.#config.reloadIntervalMs !== undefined) this.#loadFiles({ mayRemoveAllCas: false });
  }

  close(): void {
    for (const watch of this.#watches) watch.close();
  }

  /** @returns why files cannot be used */
  #loadFiles({ mayRemoveAllCas }: { readonly mayRemoveAllCas: boolean }): string[] {
    const failures: string[] = [];
    for (const load of [() => this.#loadCertificate(), () => this.#loadClientCas(mayRemoveAllCas)]) {
      try {
        load();
      } catch (error) {
        failures.push((error as Error).message);
      }
    }
    return failures;
  }

  #loadCertificate(): void {
    const options = readTlsFiles({ ...this.#config, clientCaFile: undefined });
    this.#serve({ ...options, clientCa: this.#served.clientCa });
  }

  /** A file without certificates may still be being written, so only SIGHUP applies it. */
  #loadClientCas(mayRemoveAll: boolean): void {
    const { clientCaFile: file } = this.#config;
    if (file === undefined) return;
    const clientCa = readFileSync(file);
    const isEmpty = !readCertificates(clientCa).some(Boolean);
    if (isEmpty && !mayRemoveAll)
      throw new Error(`${file} contains no certificate: to remove all client CAs, send SIGHUP`);
    this.#serve({ ...this.#served, clientCa });
    if (isEmpty)
      this.#options.logger.error("the client CA file contains no certificate: no CA is trusted", { file });
  }

  /** @throws the TLS library's error; the previous options stay in use */
  #serve(options: TlsOptions): void {
    this.#options.listener.setTls(options);
    this.#served = options;
  }

  /** Call this before the files are read, so that no change is missed. */
  #watch(): void {
    const { logger } = this.#options;
    const { certFile, keyFile, keyPassphraseFile, clientCaFile, reloadIntervalMs: everyMs } = this.#config;
    this.close();
    if (everyMs === undefined) return;
    const watch = (what: string, files: readonly (string | undefined)[], load: () => void) =>
      new CertificateWatch({
        files: files.filter((file) => file !== undefined),
        everyMs,
        take: () => {
          load();
          logger.info(`the changed ${what} is in use`, { file: String(files[0]) });
        },
        failed: ({ message }) =>
          logger.error(`the changed ${what} cannot be used`, { file: String(files[0]), reason: message }),
      });
    this.#watches = [
      watch("certificate", [certFile, keyFile, keyPassphraseFile], () => this.#loadCertificate()),
      watch("client CA file", [clientCaFile], () => this.#loadClientCas(false)),
    ];
  }
}
