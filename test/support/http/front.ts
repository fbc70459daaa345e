// A real listener on a free port with our whole front, and behind it a core of a few lines.

import type { CoreResponse } from "#core/model/core-response.ts";
import { buildVaultApp, VaultApi, type VaultApiOptions } from "#http-api/vault-api.ts";
import { DEFAULT_JSON_LIMITS, type JsonLimits } from "#lib/base/json/json-limits.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { makeSelfSignedCertificate, type NewCertificate } from "#lib/crypto/self-signed-certificate.ts";
import type { AppOptions } from "#lib/http/app.ts";
import { Listener, type ListenerOptions } from "#lib/http/listener.ts";
import { NO_HEADER_RULES } from "#lib/http/response-headers.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import type { Request } from "#sdk/logical/request.ts";

export interface FrontOptions {
  tls?: boolean | Partial<TlsOptions>;
  handle?: (request: Request) => MaybePromise<CoreResponse>;
  app?: Partial<AppOptions & VaultApiOptions> & { startPage?: string };
  maxBodyBytes?: number;
  maxDurationSeconds?: number;
  json?: Partial<JsonLimits>;
  listener?: Partial<ListenerOptions>;
}

export interface Front extends AsyncDisposable {
  readonly port: number;
  readonly isTls: boolean;
  readonly listener: Listener;
  /** The requests that reached the core, in order. */
  readonly requests: Request[];
  /** The lines that the front logged at level error. */
  readonly faults: string[];
}

let certificate: Promise<NewCertificate> | undefined;

/** One for the whole test run of a file. */
export function testCertificate(): Promise<NewCertificate> {
  certificate ??= makeSelfSignedCertificate({ names: ["localhost"], addresses: ["127.0.0.1"] });
  return certificate;
}

export async function aFront(options: FrontOptions = {}): Promise<Front> {
  const requests: Request[] = [];
  const faults: string[] = [];
  const handle = options.handle ?? echo;
  const api = new VaultApi({
    limits: {
      maxBodyBytes: options.maxBodyBytes ?? 33_554_432,
      maxDurationSeconds: options.maxDurationSeconds ?? 90,
      json: { ...DEFAULT_JSON_LIMITS, ...options.json },
    },
    bodyTimeoutMs: options.listener?.readTimeoutMs ?? 30_000,
    paths: {
      supportsHead: ({ path }) => path === "sys/health",
      endsWithBase64: () => false,
      rawBodyOf: ({ path }) => (path.startsWith("sys/storage/raft/snapshot") ? {} : undefined),
    },
    forwardedFor: undefined,
    certificateHeader: undefined,
    ...options.app,
    handle(request) {
      requests.push(request);
      return handle(request);
    },
  });
  const app = buildVaultApp(api, {
    headers: { rules: () => NO_HEADER_RULES, node: {} },
    logger: faultLogger(faults),
    ...options.app,
  });
  const listener = new Listener(app, {
    host: "127.0.0.1",
    port: 0,
    tls: await tlsOf(options.tls),
    readHeaderTimeoutMs: 10_000,
    readTimeoutMs: 30_000,
    idleTimeoutMs: 300_000,
    ...options.listener,
  });
  const port = await listener.listen();
  const close = (): Promise<void> => listener.close(0);
  return { port, isTls: Boolean(options.tls), listener, requests, faults, [Symbol.asyncDispose]: close };
}

async function tlsOf(tls: FrontOptions["tls"]): Promise<TlsOptions | undefined> {
  if (!tls) return undefined;
  const { certificatePem, keyPem } = await testCertificate();
  return {
    certificate: Buffer.from(certificatePem),
    privateKey: Buffer.from(keyPem),
    minVersion: "TLSv1.2",
    maxVersion: "TLSv1.3",
    requestClientCertificate: true,
    requireClientCertificate: false,
    ...(tls === true ? {} : tls),
  };
}

/** Answers with what was asked. */
export function echo(request: Request): CoreResponse {
  const parameters = [...request.parameters].map(([name, value]) => [name, value] as const);
  const { operation, path } = request;
  return anResponse(request, { operation, path, parameters: Object.fromEntries(parameters) });
}

export function anResponse(
  request: Request,
  data: JsonObject | undefined,
  more: Partial<CoreResponse> = {},
): CoreResponse {
  return {
    requestId: request.id,
    operation: request.operation,
    mountType: "kv",
    warnings: [],
    response: data && { data },
    ...more,
  };
}

function faultLogger(faults: string[]): Logger {
  const silent = (): void => {};
  const error: Logger["error"] = (message, fields) => faults.push(`${message} ${JSON.stringify(fields)}`);
  const logger: Logger = {
    trace: silent,
    debug: silent,
    info: silent,
    warn: silent,
    error,
    named: () => logger,
  };
  return logger;
}
