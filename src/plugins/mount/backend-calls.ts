// Calls to a plugin's process on behalf of one mount.
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { CallOptions, Method } from "../program/plugin-client.ts";
import type { PluginProcess } from "../program/plugin-process.ts";

const DEFAULT_TIMEOUT_MS = 60_000;

export class BackendCalls {
  readonly process: PluginProcess;
  readonly #multiplexId: string | undefined;
  readonly #running = new Set<Promise<unknown>>();

  constructor(process: PluginProcess) {
    this.process = process;
    this.#multiplexId = process.isMultiplexed ? randomUuid() : undefined;
  }

  async call<A extends DescMessage, B extends DescMessage>(
    method: Method<A, B>,
    message: MessageInitShape<A>,
    options: Partial<CallOptions> = {},
  ): Promise<MessageShape<B>> {
    const callOptions = { timeoutMs: DEFAULT_TIMEOUT_MS, multiplexId: this.#multiplexId, ...options };
    const response = this.process.client.call(method, message, callOptions);
    this.#running.add(response);
    try {
      return await response;
    } finally {
      this.#running.delete(response);
    }
  }

  /** Resolves when no call is in progress, or after `withinMs`. */
  async ended(withinMs: number): Promise<void> {
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, withinMs);
    await Promise.race([Promise.allSettled(this.#running), late.promise]);
    clearTimeout(timer);
  }
}
