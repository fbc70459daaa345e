// A way out for tests of engines that speak HTTP with JSON. Nothing leaves the process.
import assert from "node:assert/strict";
import type {
  Outside,
  OutsideAnswer,
  OutsideExchangeAnswer,
  OutsideExchangeRequest,
  OutsideRequest,
} from "#sdk/logical/outside.ts";

export class FakeOutside implements Outside {
  readonly #answer: (path: string) => unknown;

  /** @param answer the JSON at a path */
  constructor(answer: (path: string) => unknown) {
    this.#answer = answer;
  }

  async exchange({ url }: Pick<OutsideExchangeRequest, "url">): Promise<OutsideExchangeAnswer> {
    const text = JSON.stringify(this.#answer(new URL(url).pathname));
    return { status: 200, headers: {}, bytes: new TextEncoder().encode(text) };
  }

  async request({ url }: OutsideRequest): Promise<OutsideAnswer> {
    const { bytes } = await this.exchange({ url });
    return { status: 200, text: new TextDecoder().decode(bytes), contentType: "application/json" };
  }

  withDirectory = async (): Promise<never> => assert.fail("there is no directory");
  exchangeDatagrams = async (): Promise<never> => assert.fail("there are no datagrams");
  readProof = async (): Promise<never> => assert.fail("no names are proven");
  readPodFile = async (): Promise<undefined> => undefined;
  openSocket = (): never => assert.fail("there is no driver");
  close(): void {}
}
