// Servers on loopback that prove names to an ACME server: a resolver, a web server and a TLS server.
import { createSocket, type Socket } from "node:dgram";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createServer as createTlsServer, type Server as TlsServer } from "node:tls";

export interface HostsOptions {
  /** Of all names; default 127.0.0.1. */
  readonly address?: string;
  /** Where the proofs are shown; default: free ports. */
  readonly ports?: { readonly http: number; readonly https: number };
}

/** The hosts and the proofs that they show. All names have one address. */
export class Hosts {
  readonly files = new Map<string, string>();
  readonly texts = new Map<string, string>();
  connections = 0;
  readonly #address: string;
  readonly #dns: Socket = createSocket("udp4");
  readonly #web: Server;
  readonly #tls: TlsServer;

  private constructor(address: string) {
    this.#address = address;
    this.#dns.on("message", (query, peer) => this.#dns.send(this.#respond(query), peer.port, peer.address));
    this.#web = createServer((request, response) => {
      const file = this.files.get(`${request.headers.host}${request.url}`);
      response.writeHead(file === undefined ? 404 : 200).end(file);
    });
    this.#tls = createTlsServer({
      ALPNProtocols: ["acme-tls/1"],
      SNICallback: (_name, callback) => callback(null),
    });
    for (const server of [this.#web, this.#tls]) server.on("connection", () => this.connections++);
  }

  static async start({ address = "127.0.0.1", ports }: HostsOptions = {}): Promise<Hosts> {
    const hosts = new Hosts(address);
    await Promise.all([
      new Promise<void>((resolve) => hosts.#dns.bind(0, "127.0.0.1", resolve)),
      new Promise<void>((resolve, reject) =>
        hosts.#web.once("error", reject).listen(ports?.http ?? 0, address, resolve),
      ),
      new Promise<void>((resolve, reject) =>
        hosts.#tls.once("error", reject).listen(ports?.https ?? 0, address, resolve),
      ),
    ]);
    return hosts;
  }

  get resolver(): string {
    return `127.0.0.1:${this.#dns.address().port}`;
  }

  get ports(): { http: number; https: number } {
    const [http, https] = [this.#web, this.#tls].map((server) => (server.address() as AddressInfo).port);
    return { http: http ?? 0, https: https ?? 0 };
  }

  showCertificate(key: string, cert: string): void {
    this.#tls.setSecureContext({ key, cert });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#dns.close();
    this.#web.close();
    this.#web.closeAllConnections();
    this.#tls.close();
  }

  /** One answer of type A or TXT, or none (RFC 1035 §4.1). */
  #respond(query: Buffer): Buffer {
    const labels: string[] = [];
    let at = 12;
    for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
      labels.push(query.toString("latin1", at + 1, at + 1 + length));
      at += length + 1;
    }
    const type = query.readUInt16BE(at + 1);
    const text = this.texts.get(labels.join("."));
    const data =
      type === 1
        ? Buffer.from(this.#address.split(".").map(Number))
        : type === 16 && text !== undefined
          ? Buffer.concat([Buffer.from([text.length]), Buffer.from(text)])
          : undefined;
    const header = Buffer.from([query[0] ?? 0, query[1] ?? 0, 0x81, 0x80, 0, 1, 0, data ? 1 : 0, 0, 0, 0, 0]);
    const question = query.subarray(12, at + 5);
    if (!data) return Buffer.concat([header, question]);
    const record = Buffer.from([0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length]);
    return Buffer.concat([header, question, record, data]);
  }
}
