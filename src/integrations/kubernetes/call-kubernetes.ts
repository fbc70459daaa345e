// Calls of the Kubernetes API with the service account of the pod that this process runs in.
import { readFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { type Agent, type RequestOptions, request } from "node:https";
import { join } from "node:path";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { unthrottled } from "#lib/queues/throttling.ts";

export interface KubernetesEndpoint {
  readonly host: string;
  readonly port: number;
  /** The directory of `token` and `ca.crt`. */
  readonly serviceAccount: string;
  /** Reuses connections. Absent: each call opens its own. */
  readonly connections?: Agent;
}

export interface KubernetesCall {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** With its query. */
  readonly path: string;
  readonly body?: string;
  /** Absent: a JSON Patch, or JSON for other methods. */
  readonly contentType?: string;
  /** JSON if absent. */
  readonly accept?: string;
}

export class KubernetesError extends Error {
  readonly status: number;

  constructor(status: number, reason: string) {
    super(`the Kubernetes API responded with ${status}: ${reason}`);
    this.status = status;
  }
}

export class TooLargeResponseError extends Error {
  constructor() {
    super(`the response of the Kubernetes API is larger than ${MAX_RESPONSE_BYTES} bytes`);
  }
}

/** The directory at which Kubernetes mounts a pod's service account. */
const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
const TIMEOUT_MS = 5000;
/** A pod takes a few kilobytes, so a list of hundreds fits. */
const MAX_RESPONSE_BYTES = 4 * 1024 * 1024;
/** Limit of the API's message that an error shows. */
const SHOWN_CHARACTERS = 200;

/** The API's address from the environment of the pod; `undefined`: this process does not run in a pod. */
export function kubernetesEndpoint(
  environment: Readonly<Record<string, string | undefined>>,
  serviceAccount = SERVICE_ACCOUNT,
): KubernetesEndpoint | undefined {
  const host = environment.KUBERNETES_SERVICE_HOST ?? "";
  const port = Number(environment.KUBERNETES_SERVICE_PORT);
  const isPod = host !== "" && Number.isInteger(port) && port >= 1 && port <= 65_535;
  return isPod ? { host, port, serviceAccount } : undefined;
}

/**
 * Reads token and CA again for each call, since Kubernetes rotates them. @returns the body as text. @throws
 * KubernetesError with the API's reason, or Error with the cause
 */
export async function callKubernetes(
  endpoint: KubernetesEndpoint,
  call: KubernetesCall,
  timeoutMs = TIMEOUT_MS,
): Promise<string> {
  const signal = AbortSignal.timeout(timeoutMs);
  try {
    return await textOf(await openKubernetes(endpoint, call, signal));
  } catch (error) {
    if (!signal.aborted || error instanceof KubernetesError) throw error;
    throw new Error(`the Kubernetes API did not respond within ${timeoutMs / 1000} s`, { cause: error });
  }
}

/** Streams the response, which the caller must read to its end or destroy. @throws as `callKubernetes` */
export async function openKubernetes(
  endpoint: KubernetesEndpoint,
  call: KubernetesCall,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { host, port, serviceAccount, connections = false } = endpoint;
  const { method, path, body } = call;
  const [token, ca] = await Promise.all(
    ["token", "ca.crt"].map((file) => readFile(join(serviceAccount, file), "utf8")),
  );
  const options: RequestOptions = {
    host,
    port,
    method,
    path,
    ...trustOnly(ca ?? ""),
    agent: connections,
    signal,
    headers: {
      Authorization: `Bearer ${token?.trim()}`,
      Accept: call.accept ?? "application/json",
      ...(body !== undefined && {
        "Content-Type":
          call.contentType ?? (method === "PATCH" ? "application/json-patch+json" : "application/json"),
        "Content-Length": String(Buffer.byteLength(body)),
      }),
    },
  };
  const send = async (): Promise<{ status: number; incoming: IncomingMessage; reason?: string }> => {
    const incoming = await exchange(options, body);
    const { statusCode: status = 0 } = incoming;
    return status >= 200 && status < 300
      ? { status, incoming }
      : { status, incoming, reason: reasonIn(await textOf(incoming)) };
  };
  const { status, incoming, reason } = await unthrottled(
    send,
    ({ incoming }) => incoming.headers["retry-after"],
    signal,
  );
  if (reason === undefined) return incoming;
  throw new KubernetesError(status, reason);
}

function exchange(options: RequestOptions, body: string | undefined): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request(options, resolve).once("error", reject).end(body);
  });
}

async function textOf(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of incoming) {
    bytes += (chunk as Buffer).length;
    if (bytes > MAX_RESPONSE_BYTES) throw new TooLargeResponseError();
    chunks.push(chunk as Buffer);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** The message of a Kubernetes `Status`, or the start of another response. */
function reasonIn(text: string): string {
  try {
    const { message } = JSON.parse(text) as { message?: unknown };
    if (typeof message === "string") return message.slice(0, SHOWN_CHARACTERS);
  } catch {
    // Not JSON: shown as text.
  }
  return text.slice(0, SHOWN_CHARACTERS).replace(/\s+/g, " ");
}
