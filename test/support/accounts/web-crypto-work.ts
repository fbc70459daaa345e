// AWS requests are signed in Node's thread pool. On a busy machine, simulated time would race past a call's
// timeout meanwhile, so the test's loop waits for that work.
import { mock } from "node:test";

export class WebCryptoWork implements Disposable {
  readonly #pending = new Set<Promise<unknown>>();
  readonly #mocks = (["digest", "sign"] as const).map((name) => {
    const original = crypto.subtle[name];
    return mock.method(crypto.subtle, name, (...parameters: unknown[]) => {
      const result = Reflect.apply(original, crypto.subtle, parameters) as Promise<ArrayBuffer>;
      const ended = (): void => void this.#pending.delete(result);
      this.#pending.add(result);
      result.then(ended, ended);
      return result;
    });
  });

  async finished(): Promise<void> {
    await Promise.allSettled(this.#pending);
  }

  [Symbol.dispose](): void {
    for (const one of this.#mocks) one.mock.restore();
  }
}
