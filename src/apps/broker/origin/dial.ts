// Opens a connection to a host, directly or through the proxy that the environment names.
import { addAbortListener } from "node:events";
import { request } from "node:http";
import { connect, isIP, type LookupFunction, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls, type SecureContext } from "node:tls";
import { formatHostPort, withoutBrackets } from "#lib/base/host-port.ts";
import { BrokerRejection } from "../broker-rejection.ts";

export interface Target {
  /** In lower case; IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
}

const TIMEOUT_MS = 30_000;
/** Detects a dead host during a quiet stream. The system's default delay is usually 2 hours. */
const KEEPALIVE = { keepAlive: true, keepAliveInitialDelay: 30_000 };

/** @param signal closes the connection, also once it is open. @throws BrokerRejection, also from `lookup` */
export function dial(target: Target, lookup: LookupFunction, signal: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket = closedOnAbort(connect({ ...target, lookup, noDelay: true, ...KEEPALIVE }), signal);
    const fail = (error: Error): void => {
      socket.destroy();
      const reason = `cannot reach ${formatHostPort(target)}: ${error.message}`;
      reject(error instanceof BrokerRejection ? error : new BrokerRejection(502, reason));
    };
    socket.setTimeout(TIMEOUT_MS, () => fail(new Error("connection timed out")));
    socket.once("error", fail);
    socket.once("connect", () => {
      socket.off("error", fail);
      socket.setTimeout(0);
      resolve(socket);
    });
  });
}

export interface ProxyPlace {
  /** `http://user:password@host:port`, or https. */
  readonly url: string;
  /** The CAs of a TLS proxy. Absent: Node's. */
  readonly secureContext?: SecureContext | undefined;
  /** Closes the connection, also once the tunnel is open. */
  readonly signal?: AbortSignal;
}

/** @throws BrokerRejection with the proxy's message */
export function dialThrough({ url, secureContext, signal }: ProxyPlace, target: Target): Promise<Duplex> {
  const { protocol, hostname, port, username, password } = new URL(url);
  const place = {
    host: withoutBrackets(hostname),
    port: Number(port) || (protocol === "https:" ? 443 : 80),
    // The timeout of a request does not start on a socket from `createConnection`.
    timeout: TIMEOUT_MS,
  };
  const named = isIP(place.host) === 0 ? { servername: place.host } : {};
  const pair = `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
  const headers =
    pair === ":" ? {} : { "Proxy-Authorization": `Basic ${Buffer.from(pair).toString("base64")}` };
  return new Promise((resolve, reject) => {
    const asking = request({
      method: "CONNECT",
      path: formatHostPort(target),
      headers: { Host: formatHostPort(target), ...headers },
      timeout: TIMEOUT_MS,
      createConnection: () =>
        closedOnAbort(
          protocol === "https:" ? connectTls({ ...place, ...named, secureContext }) : connect(place),
          signal,
        ),
    });
    const fail = (reason: string): void => {
      asking.destroy();
      reject(new BrokerRejection(502, `the proxy ${place.host}:${place.port} ${reason}`));
    };
    asking.once("timeout", () => fail("did not respond"));
    asking.once("error", (error) => fail(`is unreachable: ${error.message}`));
    asking.once("response", ({ statusCode }) =>
      fail(`rejected ${formatHostPort(target)} with status ${statusCode}`),
    );
    asking.once("connect", ({ statusCode }, socket, head) => {
      if (statusCode !== 200) {
        // The request no longer owns the socket.
        socket.destroy();
        return fail(`rejected ${formatHostPort(target)} with status ${statusCode}`);
      }
      socket.setTimeout(0);
      socket.unshift(head);
      resolve(socket);
    });
    asking.end();
  });
}

/** Node's `signal` option keeps its listener after the socket closes, so a long-lived signal would leak. */
function closedOnAbort(socket: Socket, signal: AbortSignal | undefined): Socket {
  if (signal === undefined) return socket;
  const listener = addAbortListener(signal, () => socket.destroy(new Error("the connection was aborted")));
  return socket.once("close", () => listener[Symbol.dispose]());
}
