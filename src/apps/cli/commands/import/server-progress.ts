// Polls the server for the progress of an import.
import { objectOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";

const POLL_MS = 1000;
/** Estimates are unstable below this fraction. */
const MIN_SHARE = 0.01;

const STEPS: Readonly<Record<string, string>> = {
  receiving: "The server is reading the data",
  converting: "The server is converting the data",
  distributing: "The server is sending the data to all nodes",
  replacing: "The nodes are replacing their data",
};

export class ServerProgress implements Disposable {
  readonly #client: VaultClient;
  readonly #path: string;
  readonly #timer: NodeJS.Timeout;
  #isAsking = false;
  #step = "";
  #stepSinceMs = 0;
  #share = 0;

  constructor(client: VaultClient, id: string) {
    this.#client = client;
    this.#path = `sys/import/${id}`;
    this.#timer = setInterval(() => void this.#ask(), POLL_MS);
    this.#timer.unref();
  }

  /** `undefined`: the server has not reported progress yet. */
  get text(): string | undefined {
    const step = STEPS[this.#step];
    if (!step || this.#share < MIN_SHARE) return step;
    return `${step}: ${Math.floor(this.#share * 100)} %${timeLeft(this.#stepSinceMs, this.#share)}`;
  }

  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    try {
      const response = await this.#client.json({ method: "GET", path: this.#path });
      const data = objectOf(objectOf(response).data);
      const step = String(data.step ?? "");
      if (step !== this.#step) this.#stepSinceMs = Date.now();
      this.#step = step;
      this.#share = Number(data.done) / (Number(data.total) || Number.POSITIVE_INFINITY);
    } catch {
      // The request of the import itself reports failures.
    } finally {
      this.#isAsking = false;
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

/** `, about 3 min left`; empty if work has just begun. @param share fraction completed */
export function timeLeft(sinceMs: number, share: number): string {
  if (share < MIN_SHARE) return "";
  const seconds = ((Date.now() - sinceMs) / 1000) * (1 / share - 1);
  return `, about ${seconds < 90 ? `${Math.ceil(seconds)} s` : `${Math.ceil(seconds / 60)} min`} left`;
}
