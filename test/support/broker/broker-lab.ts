// A broker's proxy between a program and a local API that stands in for one of the internet.
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from "node:http";
import { createSecureServer, type Http2SecureServer } from "node:http2";
import { request as httpsRequest } from "node:https";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import type { Service } from "#apps/broker/cluster/broker-cluster.ts";
import type { OtherHosts } from "#apps/broker/listener/other-hosts.ts";
import { dialThrough } from "#apps/broker/origin/dial.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { aService, FakeBrokerCluster, PLACEHOLDER } from "./fake-broker-cluster.ts";

export type Api = (incoming: IncomingMessage, outgoing: ServerResponse) => void;

export interface LabOptions {
  readonly api: Api;
  readonly service?: Partial<Service>;
  readonly otherHosts?: OtherHosts;
  /** Programs reach the proxy itself over TLS. */
  readonly hasTls?: boolean;
}

export interface LabRequest {
  readonly method?: string;
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  readonly proxyPort?: number;
  readonly token?: string;
}

export interface LabResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  readonly bytes: Buffer;
}

export const TOKEN = "hvs.program";
const LOOPBACK = ["127.0.0.0/8", "::1/128"];

export class BrokerLab implements AsyncDisposable {
  readonly cluster: FakeBrokerCluster;
  readonly logger = recordingLogger();
  readonly api: Http2SecureServer;
  readonly apiPort: number;
  readonly proxyPort: number;
  readonly #end: () => Promise<void>;

  private constructor(
    parts: Pick<BrokerLab, "api" | "cluster" | "apiPort" | "proxyPort" | "logger">,
    end: () => Promise<void>,
  ) {
    this.cluster = parts.cluster;
    this.api = parts.api;
    this.apiPort = parts.apiPort;
    this.proxyPort = parts.proxyPort;
    this.logger = parts.logger;
    this.#end = end;
  }

  static async start({
    api,
    service = {},
    otherHosts = "public",
    hasTls = false,
  }: LabOptions): Promise<BrokerLab> {
    const [broker, vendor] = await Promise.all([
      TestAuthority.root("CN=broker"),
      TestAuthority.root("CN=vendor"),
    ]);
    const { pem, keyPem } = await vendor.issue({ names: [{ type: "dns", value: "localhost" }] });
    const server = createSecureServer({ allowHTTP1: true, cert: pem, key: keyPem }, api as never);
    await new Promise<void>((resolve) => server.listen(0, "localhost", resolve));
    const apiPort = (server.address() as AddressInfo).port;
    const cluster = new FakeBrokerCluster(broker);
    const known = { hosts: [`localhost:${apiPort}`], allowedAddresses: LOOPBACK, ...service };
    cluster.programs.set(TOKEN, [aService(known)]);
    const logger = recordingLogger();
    const origins = new Origins({ furtherCa: vendor.own.pem, proxy: {} });
    const tls = hasTls ? await tlsFor("localhost", broker) : undefined;
    const proxy = new BrokerProxy({
      tls,
      host: "127.0.0.1",
      port: 0,
      cluster,
      origins,
      otherHosts,
      logger,
    });
    const proxyPort = await proxy.listen();
    return new BrokerLab({ api: server, cluster, apiPort, proxyPort, logger }, async () => {
      await proxy.close();
      origins.close();
      server.close();
    });
  }

  /** What a program sends, by default with the placeholder. */
  async request({
    method = "GET",
    path = "/",
    headers,
    body,
    ...way
  }: LabRequest = {}): Promise<LabResponse> {
    const socket = await this.tunnel(way);
    const given = headers ?? { authorization: `Bearer ${PLACEHOLDER}` };
    const asking = httpsRequest({
      host: "localhost",
      port: this.apiPort,
      method,
      path,
      headers: given,
      createConnection: () => socket,
    });
    asking.end(body);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      asking.once("response", resolve);
      asking.once("error", reject);
    });
    const bytes = await buffer(response);
    socket.destroy();
    return { status: response.statusCode ?? 0, headers: response.headers, text: bytes.toString(), bytes };
  }

  /** A program's connection to the API, after both handshakes. */
  async tunnel({
    protocol = "http/1.1",
    token = TOKEN,
    proxyPort = this.proxyPort,
  } = {}): Promise<TLSSocket> {
    const url = `http://${token}@127.0.0.1:${proxyPort}`;
    const socket = await dialThrough({ url }, { host: "localhost", port: this.apiPort });
    const ca = this.cluster.authority.own.pem;
    const secured = connectTls({ socket, ca, servername: "localhost", ALPNProtocols: [protocol] });
    await new Promise((resolve, reject) => {
      secured.once("secureConnect", resolve);
      secured.once("error", reject);
    });
    return secured;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#end();
  }
}

async function tlsFor(name: string, authority: TestAuthority): Promise<TlsOptions> {
  const { pem, keyPem } = await authority.issue({ names: [{ type: "dns", value: name }] });
  return {
    certificate: Buffer.from(pem),
    privateKey: Buffer.from(keyPem),
    minVersion: "TLSv1.2",
    maxVersion: "TLSv1.3",
    requestClientCertificate: false,
    requireClientCertificate: false,
  };
}
