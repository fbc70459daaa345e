// Clients that write through a Service while something happens to its pods, and then check every write.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

export interface WriteReport {
  readonly acknowledged: number;
  /** Counts by status code or connection error. */
  readonly failed: Readonly<Record<string, number>>;
  /** The longest time without an acknowledged write. */
  readonly longestGapMs: number;
}

const CLIENTS = 3;
const READERS = 16;
const PAUSE_MS = 150;
const NOT_EXECUTED = "503";

export class CheckedWriter {
  readonly #client: HttpClient;
  readonly #pauseMs: number;
  readonly #acknowledged: string[] = [];
  readonly #notExecuted: string[] = [];

  /** @param client with a token for the KV v2 mount `secret` */
  constructor(client: HttpClient, pauseMs = PAUSE_MS) {
    this.#client = client;
    this.#pauseMs = pauseMs;
  }

  async during(event: () => Promise<unknown>): Promise<WriteReport> {
    const failed: Record<string, number> = {};
    const times = [performance.now()];
    let isRunning = true;
    const write = async (index: number): Promise<void> => {
      using kept = this.#client.with({ timeoutMs: 10_000 });
      while (isRunning) {
        // The first client opens a connection for each write, as the CLI does.
        using fresh = index === 0 ? kept.with({}) : undefined;
        const failure = await this.#write(fresh ?? kept);
        if (failure === undefined) times.push(performance.now());
        else failed[failure] = (failed[failure] ?? 0) + 1;
        await delay(this.#pauseMs);
      }
    };
    const writers = Array.from({ length: CLIENTS }, (_, index) => write(index));
    try {
      await event();
    } finally {
      isRunning = false;
      await Promise.all(writers);
    }
    const gaps = times.map((time, at) => (times[at + 1] ?? performance.now()) - time);
    return { acknowledged: times.length - 1, failed, longestGapMs: Math.round(Math.max(...gaps)) };
  }

  /** @returns the number of acknowledged writes. @throws if one is lost, or a rejected one was executed */
  async check(): Promise<number> {
    const read = (key: string) =>
      until(`reading ${key}`, async () => {
        const response = await this.#client.get(`/v1/secret/data/checked/${key}`);
        return response.status < 500 ? response : undefined;
      });
    const keys = this.#acknowledged.values();
    const readRest = async (): Promise<void> => {
      for (const key of keys) {
        const { data, metadata } = (await read(key)).expect(200).data;
        assert.deepEqual([data, metadata.version], [{ key }, 1]);
      }
    };
    await Promise.all(Array.from({ length: READERS }, readRest));
    for (const key of this.#notExecuted) (await read(key)).expect(404);
    return this.#acknowledged.length;
  }

  /** @returns why it failed */
  async #write(client: HttpClient): Promise<string | undefined> {
    const key = randomUUID();
    const outcome = await client.put(`/v1/secret/data/checked/${key}`, { data: { key } }).then(
      ({ status }) => String(status),
      (error: NodeJS.ErrnoException) => error.code ?? error.name,
    );
    if (outcome === NOT_EXECUTED) this.#notExecuted.push(key);
    if (outcome !== "200") return outcome;
    this.#acknowledged.push(key);
    return undefined;
  }
}
