// Queries OCSP servers for the revocation status of certificates (RFC 6960), and caches the responses.
import type { Logger } from "#lib/base/logger.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import { DerBudget } from "#lib/crypto/x509/der-budget.ts";
import {
  ocspRequestFor,
  ocspServersOf,
  type ProvenStatus,
  provenStatus,
} from "#lib/crypto/x509/ocsp-proof.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { Egress } from "#sdk/logical/egress.ts";
import type { OcspSettings } from "./role.ts";

const HEADERS = { "Content-Type": "application/ocsp-request", Accept: "application/ocsp-response" };
/** A revocation must take effect soon, although responses are often valid for days. */
const MAX_AGE_MS = 3_600_000;
/** Total timeout of all attempts. */
const TIMEOUT_MS = 20_000;

export interface OcspQuery {
  readonly certificate: Certificate;
  readonly issuer: Certificate;
  readonly settings: OcspSettings;
  readonly cacheSize: number;
  readonly nowMs: number;
}

export type OcspVerdict = "good" | "revoked" | "unknown";

interface Kept {
  readonly verdict: OcspVerdict;
  readonly untilMs: number;
}

export class OcspStatuses {
  readonly #egress: Egress;
  readonly #logger: Logger;
  /** In order of last use. */
  readonly #kept = new Map<string, Kept>();

  constructor(egress: Egress, logger: Logger) {
    this.#egress = egress;
    this.#logger = logger;
  }

  /** `unknown`: no server gave a valid response. The log says why. */
  async of(question: OcspQuery): Promise<OcspVerdict> {
    const { certificate, issuer, settings, nowMs } = question;
    const key = JSON.stringify([certificate.der.toBase64(), issuer.publicKey.toBase64(), settings]);
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    if (kept && kept.untilMs > nowMs) {
      this.#kept.set(key, kept);
      return kept.verdict;
    }
    const statuses = await this.#askAll(question);
    const verdict = verdictOf(statuses);
    const ends = statuses.map((status) => status?.nextUpdateMs ?? 0);
    // Without nextUpdate, newer information is always available.
    const untilMs = Math.min(...ends, nowMs + MAX_AGE_MS);
    if (verdict !== "unknown" && untilMs > nowMs) this.#keep(key, { verdict, untilMs }, question.cacheSize);
    return verdict;
  }

  #keep(key: string, kept: Kept, size: number): void {
    this.#kept.set(key, kept);
    for (const oldest of this.#kept.keys()) {
      if (this.#kept.size <= size) break;
      this.#kept.delete(oldest);
    }
  }

  /** The statuses from all servers, or from the first that responds. */
  async #askAll(question: OcspQuery): Promise<(ProvenStatus | undefined)[]> {
    const { certificate, settings } = question;
    const configured = settings.ocsp_servers_override;
    const servers = configured.length > 0 ? configured.map(ocspAddress) : ocspServersOf(certificate);
    if (servers.length === 0) this.#warn("none", "neither the certificate nor the role names an OCSP server");
    const ask = (url: string) => this.#ask(question, { url, isConfigured: configured.length > 0 });
    if (settings.ocsp_query_all_servers) return await Promise.all(servers.map(ask));
    for (const server of servers) {
      const status = await ask(server);
      if (status && status.kind !== "unknown") return [status];
    }
    return [undefined];
  }

  async #ask(
    question: OcspQuery,
    server: { url: string; isConfigured: boolean },
  ): Promise<ProvenStatus | undefined> {
    const untilMs = performance.now() + TIMEOUT_MS;
    const { ocsp_max_retries: retries } = question.settings;
    let reason = "";
    for (let tries = 0; tries <= retries && performance.now() < untilMs; tries++) {
      const status = await this.#askOnce(question, server).catch(
        (error: unknown) => (error as Error).message,
      );
      if (typeof status !== "string") return status;
      reason = status;
    }
    this.#warn(server.url, reason);
    return undefined;
  }

  /** @returns the status, or why there is none. @throws EgressError */
  async #askOnce(
    question: OcspQuery,
    { url, isConfigured }: { url: string; isConfigured: boolean },
  ): Promise<ProvenStatus | string> {
    const { settings, nowMs } = question;
    const response = await this.#egress.exchange({
      method: "POST",
      url,
      headers: HEADERS,
      body: ocspRequestFor(question),
      caPem: settings.ocsp_ca_certificates,
      ...(!isConfigured && { namedBy: "" }),
    });
    if (response.status !== 200) return `the server responded with ${response.status}`;
    new DerBudget().addDer("the response", response.bytes);
    const responders = readCertificates(settings.ocsp_ca_certificates).filter((one) => one !== undefined);
    const status = await provenStatus(response.bytes, { ...question, responders, pause: timeSlices() });
    const maxAgeMs = settings.ocsp_this_update_max_age * 1000;
    if (typeof status === "string" || maxAgeMs === 0 || nowMs - status.thisUpdateMs <= maxAgeMs)
      return status;
    return "the response is older than ocsp_this_update_max_age";
  }

  #warn(server: string, reason: string): void {
    this.#logger.warn("an OCSP server cannot be used", { server, reason });
  }
}

/** Responses are signed, so most servers use plain HTTP. */
export function ocspAddress(server: string): string {
  return server.includes("://") ? server : `http://${server}`;
}

/** One "revoked" decides. Otherwise all queried servers must agree. */
function verdictOf(statuses: readonly (ProvenStatus | undefined)[]): OcspVerdict {
  if (statuses.some((status) => status?.kind === "revoked")) return "revoked";
  return statuses.length > 0 && statuses.every((status) => status?.kind === "good") ? "good" : "unknown";
}
