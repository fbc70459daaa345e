// Client of the broker secrets engine. Sessions and certificates are cached. Credentials are not: the cluster
// must authorize and audit every request before the proxy sends it.

import { setTimeout as delay } from "node:timers/promises";
import { createSecureContext, type SecureContext } from "node:tls";
import { INVALID_TOKEN } from "#lib/base/permission-denied.ts";
import { isJsonObject, type JsonObject, numberOf, textOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError, reasonInOneLine } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { currentFormat } from "#migrations/records/broker-service.ts";
import { BrokerRejection, ServiceChanged } from "../broker-rejection.ts";
import type {
  BrokerCluster,
  Credential,
  OnWait,
  Place,
  Program,
  Service,
  Session,
  Use,
} from "./broker-cluster.ts";
import { LastKnown } from "./last-known.ts";
import { ShortMemory, type TimedValue } from "./short-memory.ts";

export interface VaultClusterOptions {
  /** With the proxy's own token. */
  readonly client: () => VaultClient;
  /** The engine's mount path, such as `broker`. */
  readonly mount: string;
  /** Called when the cluster denies the proxy's own token. */
  readonly onDenied?: () => void;
  /** Default: 1 second. */
  readonly approvalPollMs?: number;
}

interface Wait {
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
  readonly onWait: OnWait | undefined;
}

const APPROVAL_MS = 120_000;
const APPROVAL_POLL_MS = 1000;
const OUTCOME_UNKNOWN = 409;
const WAITS_FOR_APPROVAL = /\bwaits for approval\b(?: ([\da-f]{32}))?/;
const SERVICE_CHANGED = /\bthe service has changed\b/;
/** Errors about the client say so; these concern the proxy's own token. */
const ABOUT_OWN_TOKEN = /^(permission denied( \* invalid token)?|invalid token|missing client token)$/;

const keyOf = ({ address, token }: Program): string => `${address} ${token}`;

export class VaultCluster implements BrokerCluster {
  readonly #options: VaultClusterOptions;
  readonly #sessions = new ShortMemory<Session>();
  readonly #lastSessions = new LastKnown<Session>();
  readonly #contexts = new ShortMemory<SecureContext>();

  constructor(options: VaultClusterOptions) {
    this.#options = options;
  }

  async session({ token, address }: Program): Promise<Session> {
    const { value } = await this.#sessions.get(keyOf({ token, address }), async () => {
      const data = await this.#ask("session", { token, address });
      const services = isJsonObject(data.services) ? Object.entries(data.services) : [];
      const read = services.flatMap(([name, service]) =>
        isJsonObject(service) ? [readService(name, service)] : [],
      );
      return kept(data, { accessor: textOf(data.accessor), services: read });
    });
    return value;
  }

  lastKnownSession(program: Program): Promise<Session> {
    return this.#lastSessions.get(keyOf(program), this.session(program));
  }

  /** Polls while the request waits for approval. */
  async credential(use: Use, signal: AbortSignal, onWait?: OnWait): Promise<Credential> {
    const deadlineMs = performance.now() + APPROVAL_MS;
    for (;;) {
      try {
        return await this.#fetch(use);
      } catch (error) {
        if (error instanceof BrokerRejection && SERVICE_CHANGED.test(error.message)) {
          this.#sessions.delete(keyOf(use.program));
          throw new ServiceChanged(error.status, error.message);
        }
        if (!(error instanceof BrokerRejection && WAITS_FOR_APPROVAL.test(error.message))) throw error;
        await this.#awaitDecision(use, error, { deadlineMs, signal, onWait });
      }
    }
  }

  /** Repeating the fetch instead would consume token uses and the service's quota. @throws `reason` */
  async #awaitDecision(
    use: Use,
    reason: BrokerRejection,
    { deadlineMs, signal, onWait }: Wait,
  ): Promise<void> {
    const { approvalPollMs = APPROVAL_POLL_MS } = this.#options;
    const [, id] = WAITS_FOR_APPROVAL.exec(reason.message) ?? [];
    do {
      if (performance.now() > deadlineMs) throw reason;
      onWait?.(reason);
      await delay(approvalPollMs, undefined, { signal }).catch(() => undefined);
    } while (!signal.aborted && id !== undefined && (await this.#isPending(use, id)));
    // An abandoned request must not use up an approval.
    if (signal.aborted) throw reason;
    onWait?.(reason);
  }

  /** After any failure, the next fetch decides. */
  async #isPending({ program, service: { digest = "" } }: Use, id: string): Promise<boolean> {
    const { client, mount } = this.#options;
    const request = {
      method: "POST",
      path: `${mount}/proxy/approval/${id}`,
      json: { ...program, digest },
      repeatable: true,
    };
    const response = await client()
      .envelope(request)
      .catch(() => undefined);
    return response?.data?.is_pending === true;
  }

  async secureContext(host: string): Promise<SecureContext> {
    const { value } = await this.#contexts.get(host, async () => {
      const data = await this.#ask("certificate", { host });
      const [cert, key] = [textOf(data.certificate), textOf(data.private_key)];
      const { value, ttlMs } = kept(data, createSecureContext({ cert, key, ca: [] }));
      // The certificate must not expire during a handshake.
      return { value, ttlMs: ttlMs / 2 };
    });
    return value;
  }

  async #fetch(use: Use): Promise<Credential> {
    const { program, service, host, method, path, hasOverride, combinedWith = [] } = use;
    const { digest } = service;
    const data = await this.#ask(`fetch/${service.name}`, {
      ...program,
      host,
      method,
      path,
      ...(hasOverride && { has_override: true }),
      ...(combinedWith.length > 0 && { combined_with: [...combinedWith] }),
      ...(digest && { digest }),
    });
    if (service.place !== "aws") return textOf(data.credential);
    return {
      accessKeyId: textOf(data.access_key),
      secretAccessKey: textOf(data.secret_key),
      sessionToken: textOf(data.session_token) || undefined,
    };
  }

  /** Safe to retry, even if a lost leader has already recorded the use. @throws BrokerRejection */
  async #ask(path: string, json: JsonObject, isRepeated = false): Promise<JsonObject> {
    const { client, mount, onDenied } = this.#options;
    try {
      const request = { method: "POST", path: `${mount}/proxy/${path}`, json, repeatable: true };
      return (await client().envelope(request))?.data ?? {};
    } catch (error) {
      if (error instanceof ApiError && error.status === OUTCOME_UNKNOWN && !isRepeated)
        return await this.#ask(path, json, true);
      if (error instanceof ApiError && error.status < 500 && !error.isMisrouted) {
        const reason = reasonInOneLine(error.errors.join("; ")) || `status ${error.status}`;
        if (!ABOUT_OWN_TOKEN.test(reason)) throw new BrokerRejection(403, reason);
        onDenied?.();
        throw new BrokerRejection(403, ownDenialText(reason, mount));
      }
      if (error instanceof ApiError || error instanceof TransportError)
        throw new BrokerRejection(503, `the cluster is unavailable: ${error.message}`);
      throw error;
    }
  }
}

function ownDenialText(reason: string, mount: string): string {
  if (reason.endsWith(INVALID_TOKEN)) return `the cluster denied the proxy: ${INVALID_TOKEN}`;
  return `the cluster denied the proxy (${reason}): its token needs a policy for ${mount}/proxy/*`;
}

function kept<T>(data: JsonObject, value: T): TimedValue<T> {
  return { value, ttlMs: (numberOf(data.ttl) ?? 0) * 1000 };
}

export function readService(name: string, data: JsonObject): Service {
  return {
    name,
    hosts: textsOf(data.hosts),
    methods: textsOf(data.methods),
    paths: textsOf(data.paths),
    approve: textsOf(data.approve),
    place: textOf(data.place) as Place,
    placeName: textOf(data.place_name),
    placeFormat: currentFormat(textOf(data.place_format)),
    username: textOf(data.username),
    placeholder: textOf(data.placeholder),
    allowedAddresses: textsOf(data.allowed_addresses),
    digest: textOf(data.digest),
  };
}
