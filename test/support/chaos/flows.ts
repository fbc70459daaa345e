// A proxy before one port that keeps its connections apart: one of them can be cut, as by a firewall that forgot it,
// while the others go on.

import { Gate } from "#apps/chaos/local/network/gate.ts";
import { Link } from "#apps/chaos/local/network/link.ts";
import { freePort } from "#test/server/free-port.ts";

export interface Flow {
  /** Bytes from the side that opened the connection. */
  readonly there: Link;
  readonly back: Link;
}

export class Flows implements Disposable {
  /** In the order in which they were dialled. */
  readonly all: Flow[] = [];
  readonly port: number;
  readonly #gate: Gate;

  private constructor(port: number, targetPort: number) {
    this.port = port;
    this.#gate = new Gate({ port, targetPort, linksOf: () => this.#begin() });
    this.#gate.open();
  }

  static async before(targetPort: number): Promise<Flows> {
    return new Flows(await freePort(), targetPort);
  }

  [Symbol.dispose](): void {
    this.#gate.close();
  }

  #begin(): [Link, Link] {
    const flow = { there: new Link(), back: new Link() };
    this.all.push(flow);
    return [flow.there, flow.back];
  }
}
