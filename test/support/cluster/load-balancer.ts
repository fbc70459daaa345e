// A load balancer before a cluster: each connection goes to another node than the one before, and to none that has ended or is not
// ready yet.
import { get } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import type { NewCertificate } from "#lib/crypto/self-signed-certificate.ts";

const READY_MS = 5000;

export class LoadBalancer implements AsyncDisposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** Connections that each port got. */
  readonly served = new Map<number, number>();

  private constructor(ports: readonly number[], certificate: NewCertificate | undefined) {
    let turn = 0;
    const serve = async (caller: Socket): Promise<void> => {
      caller.on("error", () => {});
      this.#sockets.add(caller);
      caller.once("close", () => this.#sockets.delete(caller));
      for (const _ of ports) {
        const port = ports[turn++ % ports.length] ?? 0;
        if (!(await isReady(port))) continue;
        this.served.set(port, (this.served.get(port) ?? 0) + 1);
        return this.#join(caller, connect(port, "127.0.0.1"));
      }
      caller.destroy();
    };
    this.#server = certificate
      ? createTlsServer({ cert: certificate.certificatePem, key: certificate.keyPem }, serve)
      : createServer(serve);
  }

  /** @param certificate it ends TLS itself */
  static async before(ports: readonly number[], certificate?: NewCertificate): Promise<LoadBalancer> {
    const balancer = new LoadBalancer(ports, certificate);
    await new Promise<void>((resolve) => balancer.#server.listen(0, "127.0.0.1", resolve));
    return balancer;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  #join(caller: Socket, node: Socket): void {
    for (const [from, to] of [
      [caller, node],
      [node, caller],
    ] as const) {
      this.#sockets.add(from);
      from.on("error", () => to.destroy());
      from.on("close", () => {
        this.#sockets.delete(from);
        to.destroy();
      });
      from.pipe(to);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** Sends the request by which load balancers check Vault's nodes. */
function isReady(port: number): Promise<boolean> {
  const path = "/v1/sys/health?standbyok=true&perfstandbyok=true";
  return new Promise((resolve) => {
    const asked = get({ host: "127.0.0.1", port, path, agent: false, timeout: READY_MS }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    asked.on("timeout", () => asked.destroy()).on("error", () => resolve(false));
  });
}
