// Connects to a node with a known certificate over mutual TLS 1.3. Only the pin is trusted, so OpenSSL's
// verification of the certificate is ignored.
import { connect, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { NO_SESSION_TICKETS } from "#lib/crypto/tls-hardening.ts";
import { DialError } from "#raft/grpc/peer-dialer.ts";
import { peerTimeout } from "#raft/grpc/peer-timeout.ts";
import { type NodeCredentials, presentedCertificate } from "./node-credentials.ts";

export interface DialTarget {
  readonly host: string;
  readonly port: number;
  /** Any of these is accepted: a node that replaces its certificate has two for a while. */
  readonly pins: readonly string[];
}

export interface DialOptions {
  readonly credentials: NodeCredentials;
  /** Timeout for DNS resolution and TCP connect. */
  readonly timeoutMs: number;
  /** Timeout for the TLS handshake. Default: `timeoutMs`. */
  readonly handshakeMs?: number;
  readonly wallMs: number;
}

/** Short, because TCP resends a lost SYN ever more slowly, and a busy peer's kernel still responds. */
const CONNECT_MS = 1500;
/** After a restart of all nodes, each runs several handshakes concurrently. */
const HANDSHAKE_MS = 10_000;

/** @param slackMs see `Readiness.slackMs` */
export function dialTimeouts(slackMs: number): Pick<DialOptions, "timeoutMs" | "handshakeMs"> {
  return { timeoutMs: CONNECT_MS + Math.min(slackMs, CONNECT_MS), handshakeMs: HANDSHAKE_MS + slackMs };
}

/** Node.js rejects an IP address as the server name. The peer ignores the name. */
const SERVER_NAME = "node.coffer.internal";

/** Cached, since an absent member is dialed many times a second while the others hold an election. */
const contexts = new WeakMap<NodeCredentials, SecureContext>();

function contextOf(credentials: NodeCredentials): SecureContext {
  const known = contexts.get(credentials);
  if (known !== undefined) return known;
  const { keyPem: key, certificatePem: cert } = credentials;
  const made = createSecureContext({ key, cert, minVersion: "TLSv1.3", secureOptions: NO_SESSION_TICKETS });
  contexts.set(credentials, made);
  return made;
}

/** @throws DialError */
export function dialPinned(target: DialTarget, options: DialOptions): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const { credentials, timeoutMs, handshakeMs = timeoutMs, wallMs } = options;
    const socket = connect({
      host: target.host,
      port: target.port,
      secureContext: contextOf(credentials),
      servername: SERVER_NAME,
      rejectUnauthorized: false,
      ALPNProtocols: ["h2"],
    });
    socket.setNoDelay(true);
    const fail = (error: DialError): void => {
      cancel();
      socket.destroy();
      reject(error);
    };
    const failAfter = (ms: number, what: string): (() => void) =>
      peerTimeout(ms, () => fail(new DialError("unreachable", `no ${what} within ${ms} ms`)));
    let cancel = failAfter(timeoutMs, "connection");
    socket.once("connect", () => {
      cancel();
      cancel = failAfter(handshakeMs, "TLS handshake");
    });
    socket.on("error", (error: NodeJS.ErrnoException) => fail(failureOf(error)));
    socket.once("close", () => fail(new DialError("unreachable", "the connection was closed immediately")));
    socket.once("secureConnect", () => {
      const fault = faultOf(socket, target, wallMs);
      if (fault !== undefined) {
        fail(new DialError("not-trusted", fault));
        return;
      }
      cancel();
      socket.removeAllListeners("close");
      resolve(socket);
    });
  });
}

function faultOf(socket: TLSSocket, { pins }: DialTarget, wallMs: number): string | undefined {
  if (socket.alpnProtocol !== "h2") return "it does not speak HTTP/2";
  const certificate = presentedCertificate(socket, wallMs);
  if (certificate.kind === "missing") return "it presents no certificate";
  if (certificate.kind === "expired") return "its certificate has expired";
  return pins.includes(certificate.pin) ? undefined : "its certificate does not match the member's record";
}

function failureOf(error: NodeJS.ErrnoException): DialError {
  return new DialError(error.code === "ECONNREFUSED" ? "refused" : "unreachable", error.message);
}
