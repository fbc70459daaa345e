// Serves Kubernetes probes for a process that has no other listener.
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { buildApp } from "./app.ts";
import type { ExchangeHandler } from "./exchange.ts";
import { Listener } from "./listener.ts";
import { NO_HEADER_RULES } from "./response-headers.ts";

const READ_MS = 10_000;
const IDLE_MS = 120_000;

export interface ProbeOptions {
  readonly host: string;
  readonly port: number;
  readonly isReady: () => boolean;
  readonly logger: Logger;
}

export function probeListener({ host, port, isReady, logger }: ProbeOptions): Listener {
  const respond =
    (isFit: () => boolean): ExchangeHandler =>
    () => ({ status: isFit() ? 204 : 503, contentType: undefined, body: undefined });
  const app = buildApp({
    respond: () => {
      throw new VaultError("not_found", "404 page not found");
    },
    routes: new Map([
      ["/health/live", respond(() => true)],
      ["/health/ready", respond(isReady)],
    ]),
    rejection: () => ({ status: 404, contentType: undefined, body: undefined }),
    headers: { rules: () => NO_HEADER_RULES, node: {} },
    logger,
  });
  const times = { readHeaderTimeoutMs: READ_MS, readTimeoutMs: READ_MS, idleTimeoutMs: IDLE_MS };
  return new Listener(app, { host, port, tls: undefined, ...times });
}
