// Secrets that a workload reads repeatedly. Dynamic secrets and certificates are cached and renewed, so that
// each read does not create another. Static secrets are read each time.

import type { Envelope } from "./envelope.ts";
import { type JsonObject, numberOf } from "./json-text.ts";
import type { LoginSession } from "./login-session.ts";
import { afterFailedRenewal, isCapped, namespaceInPath, RENEWAL_FRACTION } from "./renewal.ts";
import type { Query } from "./server-address.ts";
import type { VaultClient } from "./vault-client.ts";

export interface SecretQuestion {
  readonly method: "GET" | "POST" | "PUT";
  /** Without `/v1/`. */
  readonly path: string;
  readonly query: Query;
  readonly data: JsonObject | undefined;
}

export interface CachedSecret {
  readonly envelope: Envelope;
  /** When it is renewed or replaced; `undefined` for a static secret. */
  readonly dueAtMs: number | undefined;
}

/** What a program needs to continue with a secret after a restart. */
export interface SavedSecret extends CachedSecret {
  readonly question: SecretQuestion;
}

interface Entry extends SavedSecret {
  /** Leases are revoked with the token that created them. */
  readonly client: VaultClient;
}

export class SecretCache {
  readonly #login: LoginSession;
  readonly #renewalFraction: number;
  readonly #entries = new Map<string, Entry>();
  readonly #pending = new Map<string, Promise<CachedSecret>>();

  /** @param renewalFraction of the lifetime of a lease or certificate, after which it is renewed */
  constructor(login: LoginSession, renewalFraction = RENEWAL_FRACTION) {
    this.#login = login;
    this.#renewalFraction = renewalFraction;
  }

  /** Concurrent identical reads share a request. @throws ApiError, TransportError, Error for no secret */
  read(question: SecretQuestion): Promise<CachedSecret> {
    const key = JSON.stringify(question);
    const pending =
      this.#pending.get(key) ?? this.#read(key, question).finally(() => this.#pending.delete(key));
    this.#pending.set(key, pending);
    return pending;
  }

  /** The earliest time at which one of these secrets is due for renewal or replacement. */
  dueAtMs(questions: readonly SecretQuestion[]): number {
    const due = questions.map((question) => this.#entries.get(JSON.stringify(question))?.dueAtMs);
    return Math.min(...due.map((atMs = Number.POSITIVE_INFINITY) => atMs), Number.POSITIVE_INFINITY);
  }

  get saved(): readonly SavedSecret[] {
    return [...this.#entries.values()].map(({ client: _client, ...saved }) => saved);
  }

  /** Resumes with an earlier process's secrets. @param client of its login */
  resume(saved: readonly SavedSecret[], client: VaultClient): void {
    for (const one of saved) this.#entries.set(JSON.stringify(one.question), { ...one, client });
  }

  async #read(key: string, question: SecretQuestion): Promise<CachedSecret> {
    const cached = this.#entries.get(key);
    const renewed = cached ? await this.#renewed(cached) : "discard";
    if (typeof renewed === "object") {
      this.#entries.set(key, renewed);
      return renewed;
    }
    // Otherwise it stays until it is replaced, since the server may recover in time to renew it.
    if (renewed === "discard") this.#entries.delete(key);
    return this.#login.with(async (client) => {
      const envelope = await fetchSecret(client, question);
      const made = { question, envelope, client, dueAtMs: dueAtMs(envelope, this.#renewalFraction) };
      if (made.dueAtMs === undefined) this.#entries.delete(key);
      else this.#entries.set(key, made);
      return made;
    });
  }

  /** The secret, renewed if it was due, or what to do instead. */
  async #renewed(cached: Entry): Promise<Entry | "replace" | "discard"> {
    const { envelope, dueAtMs: due = 0 } = cached;
    const { leaseId, leaseDurationSeconds: lifeSeconds, renewable } = envelope;
    const client = await this.#login.client();
    if (leaseId !== "" && client !== cached.client) return "discard";
    if (Date.now() < due) return cached;
    if (leaseId === "" || !renewable) return "discard";
    try {
      const path = `${namespaceInPath(cached.question.path, leaseId)}sys/leases/renew`;
      const renewed = await client.write(path, { lease_id: leaseId, increment: lifeSeconds });
      if (renewed === undefined || isCapped(renewed.leaseDurationSeconds, lifeSeconds)) return "discard";
      return { ...cached, dueAtMs: Date.now() + renewed.leaseDurationSeconds * 1000 * this.#renewalFraction };
    } catch (error) {
      const elapsedFraction = this.#renewalFraction + (Date.now() - due) / (lifeSeconds * 1000);
      const action = afterFailedRenewal(error, elapsedFraction);
      if (action === "retry") throw error;
      return action;
    }
  }
}

async function fetchSecret(client: VaultClient, question: SecretQuestion): Promise<Envelope> {
  const { method, path, query, data } = question;
  const response =
    method === "GET" && data === undefined
      ? await client.read(path, query)
      : await client.envelope({ method, path, query, json: data ?? {} });
  if (response?.data || response?.auth || response?.wrapInfo) return response;
  const warnings = response?.warnings?.join("; ") ?? "";
  throw new Error(`there is no secret at ${path}${warnings === "" ? "" : `: ${warnings}`}`);
}

function dueAtMs(
  { leaseId, leaseDurationSeconds, data = {}, auth }: Envelope,
  renewalFraction: number,
): number | undefined {
  const nowMs = Date.now();
  if (leaseId !== "" && leaseDurationSeconds > 0)
    return nowMs + leaseDurationSeconds * 1000 * renewalFraction;
  if (auth)
    return auth.leaseDurationSeconds > 0
      ? nowMs + auth.leaseDurationSeconds * 1000 * renewalFraction
      : undefined;
  // Only KV v1 reports a duration without a lease. It may store a certificate, which can change at any time.
  if (leaseDurationSeconds > 0) return undefined;
  // Certificates contain their expiration.
  const endMs = "certificate" in data ? (numberOf(data.expiration) ?? 0) * 1000 : 0;
  return endMs > nowMs ? nowMs + (endMs - nowMs) * renewalFraction : undefined;
}
