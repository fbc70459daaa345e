// A way out for tests of engines that speak HTTP with JSON. Nothing leaves the process.
import assert from "node:assert/strict";
import type {
  Egress,
  EgressExchangeRequest,
  EgressExchangeResponse,
  EgressRequest,
  EgressResponse,
} from "#sdk/logical/egress.ts";

export class FakeEgress implements Egress {
  readonly #respond: (path: string) => unknown;

  /** @param answer the JSON at a path */
  constructor(respond: (path: string) => unknown) {
    this.#respond = respond;
  }

  async exchange({ url }: Pick<EgressExchangeRequest, "url">): Promise<EgressExchangeResponse> {
    const text = JSON.stringify(this.#respond(new URL(url).pathname));
    return { status: 200, headers: {}, bytes: new TextEncoder().encode(text) };
  }

  async request({ url }: EgressRequest): Promise<EgressResponse> {
    const { bytes } = await this.exchange({ url });
    return { status: 200, text: new TextDecoder().decode(bytes), contentType: "application/json" };
  }

  withDirectory = async (): Promise<never> => assert.fail("there is no directory");
  exchangeDatagrams = async (): Promise<never> => assert.fail("there are no datagrams");
  readProof = async (): Promise<never> => assert.fail("no names are proven");
  readPodCa = async (): Promise<undefined> => undefined;
  ownClusterAccess = async (): Promise<undefined> => undefined;
  openSocket = (): never => assert.fail("there is no driver");
  close(): void {}
}
