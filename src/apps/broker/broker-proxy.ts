// The HTTPS_PROXY: identifies clients by token, intercepts the hosts of services, and tunnels all others.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer, type Server as SecureServer } from "node:https";
import type { Socket } from "node:net";
import { type Duplex, pipeline } from "node:stream";
import { plainAddress } from "#lib/address/cidr.ts";
import { withoutBrackets } from "#lib/base/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { MAX_HEADER_BYTES } from "#lib/http/limits.ts";
import { listen } from "#lib/http/listen.ts";
import { secureContextOf, type TlsOptions } from "#lib/http/tls-options.ts";
import { rejectChannel } from "#lib/http/upgrade.ts";
import { BrokerRejection, rejectionOf, rejectionResponse, rejectUnparsable } from "./broker-rejection.ts";
import type { BrokerCluster, Program } from "./cluster/broker-cluster.ts";
import { servicesOf } from "./credentials/choose-services.ts";
import type { Destination } from "./credentials/request-head.ts";
import { Forwarder } from "./forwarder.ts";
import { InterceptedTunnels } from "./listener/intercepted-tunnels.ts";
import { networksOf, type OtherHosts } from "./listener/other-hosts.ts";
import type { Origins } from "./origin/origins.ts";

const TOKEN = /^(?:hv[sbr]|[sbr])\./;

/**
 * Reads the token of a proxy URL: `http://TOKEN@host:port`, or with any word as user or password. @param
 * header `Proxy-Authorization`. @returns `undefined` if there is none
 */
function tokenIn(header: string | undefined): string | undefined {
  const [, encoded] = /^basic\s+(.+)$/i.exec(header ?? "") ?? [];
  if (encoded === undefined) return /^bearer\s+(\S+)$/i.exec(header ?? "")?.[1];
  const pair = Buffer.from(encoded, "base64").toString();
  const at = pair.indexOf(":");
  const [user, password] = at < 0 ? [pair, ""] : [pair.slice(0, at), pair.slice(at + 1)];
  const isUser = password === "" || TOKEN.test(user);
  return (isUser ? user : password) || undefined;
}

export interface BrokerProxyOptions {
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
  readonly tls?: TlsOptions | undefined;
  readonly cluster: BrokerCluster;
  readonly origins: Origins;
  readonly otherHosts: OtherHosts;
  readonly logger: Logger;
  /** For clients that send none. */
  readonly token?: string | undefined;
  /** Filters connections. Absent: all are accepted. */
  readonly admits?: ((socket: Socket) => Promise<boolean>) | undefined;
}

/** A relay opens one tunnel to this address, so that it need not parse its client's requests. */
export const RELAY = { host: "relay.coffer.invalid", port: 443 };

const MAX_CONNECTIONS = 16_384;
const OPENED = "HTTP/1.1 200 Connection Established\r\n\r\n";

export class BrokerProxy {
  readonly #options: BrokerProxyOptions;
  readonly #server: Server;
  readonly #tunnels: InterceptedTunnels;
  readonly #forwarder: Forwarder;
  /** Tokens of relays, by their connections. */
  readonly #relayed = new WeakMap<Duplex, Program>();
  readonly #open = new Set<Duplex>();

  constructor(options: BrokerProxyOptions) {
    this.#options = options;
    const { logger, tls } = options;
    this.#forwarder = new Forwarder(options);
    this.#tunnels = new InterceptedTunnels(this.#forwarder, logger);
    const settings = {
      maxHeaderSize: MAX_HEADER_BYTES,
      requestTimeout: 0,
      httpValidation: "strict" as const,
      noDelay: true,
    };
    this.#server = tls ? createTlsServer({ ...settings, ...secureContextOf(tls) }) : createServer(settings);
    this.#server.maxConnections = MAX_CONNECTIONS;
    this.#server.on("connection", (socket: Socket) => this.#keep(socket));
    this.#server.on("clientError", rejectUnparsable);
    this.#server.on("connect", (incoming, socket, head) => void this.#connect(incoming, socket, head));
    this.#server.on("request", (incoming, outgoing) => void this.#plainRequest(incoming, outgoing));
  }

  /** @returns the port. @throws the system's error if the address is in use */
  async listen(): Promise<number> {
    const { host, port } = this.#options;
    return await listen(this.#server, { host, port });
  }

  /** Applies to new connections. @throws if certificate and key do not match; the old ones stay */
  setTls(tls: TlsOptions): void {
    if ("setSecureContext" in this.#server)
      (this.#server as SecureServer).setSecureContext(secureContextOf(tls));
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#tunnels.close();
    for (const socket of this.#open) socket.destroy();
    await closed;
  }

  #keep(socket: Duplex): void {
    this.#open.add(socket);
    socket.once("close", () => this.#open.delete(socket));
  }

  async #connect(incoming: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const fail = (): void => void socket.destroy();
    socket.on("error", fail);
    try {
      const program = await this.#identify(incoming);
      const destination = destinationOf(`https://${incoming.url}`);
      if (destination.host === RELAY.host) {
        this.#relayed.set(socket, program);
        await this.#options.cluster.lastKnownSession(program);
        socket.write(OPENED);
        socket.unshift(head);
        socket.off("error", fail);
        // The handshake is already complete.
        this.#server.emit(this.#options.tls ? "secureConnection" : "connection", socket);
        return;
      }
      const { cluster, otherHosts, origins } = this.#options;
      const { services } = await cluster.lastKnownSession(program);
      if (servicesOf(services, destination).length > 0) {
        const context = await cluster.secureContext(destination.host);
        socket.write(OPENED);
        socket.unshift(head);
        this.#tunnels.take(socket, { program, destination }, context);
        return;
      }
      const place = { ...destination, host: withoutBrackets(destination.host) };
      const other = await origins.dial(place, networksOf(otherHosts, place.host));
      socket.write(OPENED);
      socket.unshift(head);
      pipeline(socket, other, () => {});
      pipeline(other, socket, () => {});
    } catch (error) {
      rejectChannel(socket, this.#rejection(incoming, error));
    }
  }

  /** An absolute-form request, which clients send to proxies for `http://` URLs. */
  async #plainRequest(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    try {
      const program = await this.#identify(incoming);
      if (!/^http:\/\//i.test(incoming.url ?? ""))
        throw new BrokerRejection(
          400,
          "this is a proxy: set HTTPS_PROXY to its address, or start the application with 'broker run'",
        );
      await this.#forwarder.forward(
        { incoming, outgoing },
        { program, destination: destinationOf(incoming.url) },
      );
    } catch (error) {
      const { status, contentType = "", headers, body } = this.#rejection(incoming, error);
      outgoing.writeHead(status, { ...headers, "content-type": contentType, connection: "close" });
      outgoing.end(body);
    }
  }

  /** @throws BrokerRejection */
  async #identify({ socket, headers }: IncomingMessage): Promise<Program> {
    const relayed = this.#relayed.get(socket);
    if (relayed !== undefined) return relayed;
    const { token: own, admits } = this.#options;
    if (admits !== undefined && !(await admits(socket)))
      throw new BrokerRejection(403, "this proxy belongs to another user's application");
    const token = tokenIn(headers["proxy-authorization"]) ?? own;
    if (token === undefined)
      throw new BrokerRejection(407, "the proxy URL must contain a token: http://x:TOKEN@host:port");
    return { token, address: plainAddress(socket.remoteAddress ?? "") };
  }

  #rejection(incoming: IncomingMessage, error: unknown) {
    const rejection = rejectionOf(error);
    const [host] = (incoming.url ?? "").replace(/^http:\/\//i, "").split("/");
    this.#options.logger.info("rejected", { host, reason: rejection?.message ?? String(error) });
    const response = rejectionResponse(rejection, incoming.headers);
    // Git and others send their token only when challenged.
    const asks = response.status === 407 && { "proxy-authenticate": 'Basic realm="Coffer broker"' };
    return { ...response, headers: { ...response.headers, ...asks } };
  }
}

/** @throws BrokerRejection */
function destinationOf(url = ""): Destination {
  const parsed = URL.parse(url);
  if (parsed === null || parsed.hostname === "") throw new BrokerRejection(400, "the request has no host");
  const scheme = parsed.protocol === "https:" ? "https" : "http";
  const port = Number(parsed.port) || (scheme === "https" ? 443 : 80);
  // A trailing dot names the same host, and would bypass its services.
  return { scheme, host: parsed.hostname.replace(/\.$/, ""), port };
}
