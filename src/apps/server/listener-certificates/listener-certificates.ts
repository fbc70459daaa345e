// Renews the certificates of listeners that a pki mount of the cluster issues. This first request thread only
// replaces files, which all threads watch; open connections are not affected.
import type { TlsIssuer } from "#config/listener/tls-issuer.ts";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import {
  CertificateFile,
  describeCertificate,
  type ListenerCertificate,
  leafOf,
  namesOf,
} from "./certificate-file.ts";
import { issueCertificate, issuingPath, type WriteAsNode } from "./issue-certificate.ts";
import type { IssuingAuthority } from "./issuing-authority.ts";
import { certificateNames, type ReachedAt, type ServedListener } from "./served-listener.ts";
import { excludesKeyOf, excludesKeyType, keyForSuites } from "./suite-keys.ts";
import { type HandshakeSettings, whyClientsReject } from "./trial-handshake.ts";

interface RequiredCertificate {
  readonly names: readonly string[];
  readonly issuedBy: string;
  readonly authority: Pick<IssuingAuthority, "certificate" | "isRevoked">;
}

/** Renews after this fraction of the lifetime, as ACME clients do, minus random jitter. */
const RENEWED_AT = 2 / 3;
const SPREAD = 1 / 20;
/** If less than this part of its life remains, a failed renewal is an error. */
const URGENT_AT = 5 / 6;

/** Why it must be renewed now, if it must. @param spread 0 to 1; staggers the nodes' renewals */
export function renewalReason(
  current: ListenerCertificate,
  required: RequiredCertificate,
  { nowMs, spread }: { readonly nowMs: number; readonly spread: number },
): string | undefined {
  const leaf = leafOf(current);
  const [authority] = current.authorities;
  if (!authority || !sameBytes(authority, required.authority.certificate))
    return "the issuing CA has changed";
  if (current.issuedBy !== required.issuedBy) return "tls_issuer or tls_role has changed";
  if (required.authority.isRevoked(leaf.serialNumber)) return "it was revoked";
  const names = namesOf(leaf);
  if (!required.names.every((name) => names.includes(name))) return "it is missing a requested name";
  if (!names.every((name) => required.names.includes(name))) return "it has a name that is not requested";
  return partOfLife(current, nowMs) >= RENEWED_AT - spread * SPREAD ? "it expires soon" : undefined;
}

function isUrgent(current: ListenerCertificate, nowMs: number): boolean {
  return partOfLife(current, nowMs) >= URGENT_AT;
}

function partOfLife(current: ListenerCertificate, nowMs: number): number {
  const { madeAtMs } = current;
  return (nowMs - madeAtMs) / (leafOf(current).notAfterMs - madeAtMs);
}

export interface ListenerCertificatesOptions {
  readonly listeners: readonly ServedListener[];
  readonly dataDirectory: string;
  readonly apiAddr: string;
  readonly isSealed: () => boolean;
  /** @returns what is missing, if it cannot issue. @throws VaultError */
  readonly findAuthority: (issuer: TlsIssuer) => Promise<IssuingAuthority | string>;
  readonly write: WriteAsNode;
  readonly clock: Clock;
  readonly pause: Pause;
  /** From 0 to 1. */
  readonly random: () => number;
  readonly logger: Logger;
}

const CHECK_INTERVAL_MS = 1000;
const RETRY: Backoff = { firstMs: 2000, maxMs: 600_000 };

export class ListenerCertificates {
  readonly #options: ListenerCertificatesOptions;
  readonly #closing = new AbortController();
  readonly #running: Promise<void>;
  #kept: readonly ManagedCertificate[];

  constructor(options: ListenerCertificatesOptions) {
    this.#options = options;
    this.#kept = this.#keep(options.listeners);
    this.#running = this.#run(this.#closing.signal);
  }

  /**
   * After SIGHUP: other names, another issuer or another role require a new certificate.
   * @param listeners the running ones, in their startup order
   */
  reload(listeners: readonly ServedListener[]): void {
    this.#kept = this.#keep(listeners);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  #keep(listeners: readonly ServedListener[]): ManagedCertificate[] {
    const { dataDirectory, apiAddr } = this.#options;
    return listeners.flatMap(({ tls, address }, at) =>
      tls?.issuer
        ? new ManagedCertificate(this.#options, {
            at,
            issuer: tls.issuer,
            tls,
            file: new CertificateFile(dataDirectory, at),
            reachedAt: { apiAddr, host: address.host },
          })
        : [],
    );
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { pause, isSealed } = this.#options;
    while (!signal.aborted) {
      for (const kept of this.#kept) if (!isSealed()) await kept.check();
      await pause(CHECK_INTERVAL_MS, signal);
    }
  }
}

interface KeptOptions {
  readonly at: number;
  readonly issuer: TlsIssuer;
  readonly tls: HandshakeSettings;
  readonly file: CertificateFile;
  readonly reachedAt: ReachedAt;
}

class ManagedCertificate {
  readonly #options: ListenerCertificatesOptions;
  readonly #kept: KeptOptions;
  readonly #names: readonly string[];
  readonly #logger: Logger;
  #current: ListenerCertificate | undefined;
  #spread: number;
  #failures = 0;
  #nextTryMs = Number.NEGATIVE_INFINITY;
  #lastComplaint = "";

  constructor(options: ListenerCertificatesOptions, kept: KeptOptions) {
    this.#options = options;
    this.#kept = kept;
    this.#names = certificateNames(kept.issuer, kept.reachedAt);
    this.#logger = options.logger;
    this.#current = kept.file.read();
    this.#spread = options.random();
  }

  /** Never rejects. */
  async check(): Promise<void> {
    const { clock, findAuthority } = this.#options;
    if (clock.monotonicMs() < this.#nextTryMs) return;
    try {
      const authority = await findAuthority(this.#kept.issuer);
      if (typeof authority === "string") this.#complain(authority);
      else await this.#renewIfDue(authority);
    } catch (error) {
      this.#failed(error as Error);
    }
  }

  async #renewIfDue(authority: IssuingAuthority): Promise<void> {
    const { clock, write, random } = this.#options;
    const { issuer, tls, file, at } = this.#kept;
    const required = { names: this.#names, issuedBy: issuingPath(issuer), authority };
    const moment = { nowMs: clock.wallMs(), spread: this.#spread };
    const shape = authority.key ?? keyForSuites(tls);
    const isExcluded = excludesKeyType(tls, shape.type);
    let reason = this.#current ? renewalReason(this.#current, required, moment) : "it is missing";
    if (this.#current && !isExcluded && excludesKeyOf(tls, leafOf(this.#current)))
      reason ??= "tls_cipher_suites excludes its key type";
    if (reason === undefined) return;
    const issued = await issueCertificate(write, { issuer, names: this.#names, shape, authority });
    const rejection = await whyClientsReject(issued, tls, clock.wallMs());
    if (rejection) throw new Error(`clients would reject the issued certificate: ${rejection}`);
    file.write(issued, this.#current?.authorities);
    const made = { ...issued, madeAtMs: clock.wallMs() };
    this.#current = made;
    this.#spread = random();
    this.#lastComplaint = "";
    this.#logger.info("the listener has a new certificate", {
      listener: at + 1,
      reason,
      issuer: issuer.mount,
      ...describeCertificate(leafOf(made)),
    });
    // TLS 1.3 clients still connect, whereas rejecting the certificate would let the current one expire.
    if (isExcluded)
      this.#logger.warn(
        "TLS 1.2 clients cannot connect: tls_cipher_suites excludes the key_type of tls_role",
        {
          listener: at + 1,
          key_type: shape.type,
        },
      );
    // A role that omits names, or a validity of one second, must not cause endless requests.
    if (renewalReason(made, required, { ...moment, nowMs: clock.wallMs() })) this.#wait();
    else this.#failures = 0;
  }

  #failed({ message }: Error): void {
    this.#wait();
    this.#logger[this.#isLate ? "error" : "warn"]("could not renew the listener's certificate; will retry", {
      listener: this.#kept.at + 1,
      reason: message,
      again_in_s: Math.round(backoffMs(this.#failures, RETRY) / 1000),
      ...(this.#current && { until: describeCertificate(leafOf(this.#current)).until }),
    });
  }

  #wait(): void {
    this.#nextTryMs = this.#options.clock.monotonicMs() + backoffMs(++this.#failures, RETRY);
  }

  /** Logs what an operator still has to create: once, and again when the certificate expires soon. */
  #complain(missing: string): void {
    const complaint = `${missing}${this.#isLate ? ", and the certificate expires soon" : ""}`;
    if (complaint === this.#lastComplaint) return;
    this.#lastComplaint = complaint;
    this.#logger[this.#isLate ? "error" : "warn"]("the listener keeps its current certificate", {
      listener: this.#kept.at + 1,
      reason: complaint,
      ...(this.#current && { until: describeCertificate(leafOf(this.#current)).until }),
    });
  }

  get #isLate(): boolean {
    return this.#current !== undefined && isUrgent(this.#current, this.#options.clock.wallMs());
  }
}
