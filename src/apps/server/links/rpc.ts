// Calls between threads. A VaultError thrown by the callee reaches the caller with its code and message; any
// other error is a bug and reaches it with its stack.
import type { MessagePort } from "node:worker_threads";
import type { ArgumentsOf, MethodCaller, ResponseOf } from "#lib/base/method-caller.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";

type Methods = Record<string, (argument: never) => unknown>;

interface CallMessage {
  call: number;
  method: string;
  argument: unknown;
}

interface ResponseMessage {
  response: number;
  value?: unknown;
  rejection?: { code: ErrorCode; message: string };
  bug?: string;
}

interface Waiting {
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

const CLOSED = "the thread has exited";

/** Calls the other side's methods `Theirs`, and handles its calls with `ours`. */
export class Rpc<Theirs extends Methods> implements MethodCaller<Theirs> {
  readonly #port: MessagePort;
  readonly #ours: Methods;
  readonly #waiting = new Map<number, Waiting>();
  #calls = 0;
  #isClosed = false;

  constructor(port: MessagePort, ours: Methods) {
    this.#port = port;
    this.#ours = ours;
    port.on("message", (message: CallMessage | ResponseMessage) => {
      if ("response" in message) this.#settle(message);
      else void this.#respond(message);
    });
  }

  call<K extends keyof Theirs & string>(
    method: K,
    ...args: ArgumentsOf<Theirs, K>
  ): Promise<ResponseOf<Theirs, K>> {
    // A closed port drops messages, so the caller would wait forever.
    if (this.#isClosed) return Promise.reject(new Error(CLOSED));
    const call = ++this.#calls;
    const [argument] = args;
    return new Promise((resolve, reject) => {
      this.#waiting.set(call, { resolve: resolve as Waiting["resolve"], reject });
      this.#port.postMessage({ call, method, argument } satisfies CallMessage);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#port.close();
    for (const { reject } of this.#waiting.values()) reject(new Error(CLOSED));
    this.#waiting.clear();
  }

  async #respond({ call, method, argument }: CallMessage): Promise<void> {
    const handler = Object.hasOwn(this.#ours, method) ? this.#ours[method] : undefined;
    try {
      if (!handler) throw new TypeError(`no method ${method}`);
      this.#port.postMessage({
        response: call,
        value: await handler(argument as never),
      } satisfies ResponseMessage);
    } catch (error) {
      this.#port.postMessage(failure(call, error));
    }
  }

  #settle(message: ResponseMessage): void {
    const waiting = this.#waiting.get(message.response);
    this.#waiting.delete(message.response);
    if (message.rejection) waiting?.reject(new VaultError(message.rejection.code, message.rejection.message));
    else if (message.bug !== undefined) waiting?.reject(new Error(message.bug));
    else waiting?.resolve(message.value);
  }
}

function failure(call: number, error: unknown): ResponseMessage {
  if (error instanceof VaultError)
    return { response: call, rejection: { code: error.code, message: error.message } };
  return { response: call, bug: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}
