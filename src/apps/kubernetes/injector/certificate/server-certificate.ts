// The injector's certificate: self-signed and kept in memory, or loaded from files.
import { readFile } from "node:fs/promises";
import { cleanPem } from "#lib/base/pem.ts";
import { inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { makeSelfSignedCertificate, type NewCertificate } from "#lib/crypto/self-signed-certificate.ts";
import type { CertificateFiles } from "../settings/injector-settings.ts";
import type { WebhookTrust } from "./webhook-trust.ts";

export interface ServerCertificate {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface CertificateSource {
  /** Called periodically. @returns the certificate to serve. @throws Error with the cause */
  current(nowMs: number): Promise<ServerCertificate>;
}

const DAY_MS = 86_400_000;
const VALID_DAYS = 30;
const RENEWED_AFTER_MS = 20 * DAY_MS;

export interface OwnCertificateOptions {
  readonly hosts: readonly string[];
  /** `undefined`: the certificate is not published, for manual testing. */
  readonly trust: Pick<WebhookTrust, "add"> | undefined;
}

/**
 * Each replica generates a certificate and adds it to the API's CA bundle, so replicas need neither a leader
 * nor a shared Secret, and no key is ever stored.
 */
export class OwnCertificate implements CertificateSource {
  readonly #options: OwnCertificateOptions;
  #served: NewCertificate | undefined;
  #next: NewCertificate | undefined;
  #madeAtMs = 0;

  constructor(options: OwnCertificateOptions) {
    this.#options = options;
  }

  async current(nowMs: number): Promise<ServerCertificate> {
    const { hosts, trust } = this.#options;
    if (!this.#next || nowMs - this.#madeAtMs > RENEWED_AFTER_MS) {
      this.#next = await makeSelfSignedCertificate({
        names: hosts,
        addresses: [],
        validDays: VALID_DAYS,
        // OpenSSL takes the first CA with a matching name, so names must be unique.
        commonName: `coffer-agent-inject ${randomUuid()}`,
      });
      this.#madeAtMs = nowMs;
    }
    const wasMissing = await trust?.add(this.#next.certificatePem, nowMs);
    // API servers see a changed bundle with a delay, so a new certificate is served from the next call.
    if (!this.#served || !wasMissing) this.#served = this.#next;
    return this.#served;
  }
}

/** Files that are renewed by others, such as cert-manager. */
export class CertificateFromFiles implements CertificateSource {
  readonly #files: CertificateFiles;
  readonly #trust: Pick<WebhookTrust, "add"> | undefined;
  #served: ServerCertificate | undefined;

  constructor(files: CertificateFiles, trust: Pick<WebhookTrust, "add"> | undefined) {
    this.#files = files;
    this.#trust = trust;
  }

  async current(nowMs: number): Promise<ServerCertificate> {
    const { certificate, key, authority } = this.#files;
    const [certificatePem, keyPem] = (await Promise.all([readFile(certificate), readFile(key)])).map(
      cleanPem,
    ) as [string, string];
    if (authority !== undefined) await this.#trust?.add(cleanPem(await readFile(authority)), nowMs);
    if (this.#served?.certificatePem === certificatePem && this.#served.keyPem === keyPem)
      return this.#served;
    const fault = inspectCertificatePair({ certificatePem, keyPem, passphrase: undefined });
    if (typeof fault === "string") throw new Error(`cannot use ${certificate} and ${key}: ${fault}`);
    this.#served = { certificatePem, keyPem };
    return this.#served;
  }
}
