// Requests that another program carries out as a whole. Only its answer tells what it has made, so a lease is
// recorded with the answer, and what cannot be recorded is taken back.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Reply } from "../reply.ts";
import type { Act } from "./act.ts";
import { defineOutsideSecret, type ExtendedSecret, type OutsideSecret } from "./leased-secret.ts";

export interface DelegatedSteps<E, F extends Fields, M> {
  /** Sent once. @throws VaultError for what the program refuses */
  ask(engine: E, call: WriteCall<F>, act: Act): Promise<M>;
  /** Writes what follows from the answer. May run again. */
  settle(engine: E, answered: M, call: WriteCall<F>): MaybePromise<Reply | undefined>;
  /** The outcome cannot be committed: what the program has made for the request ends. */
  withdraw(engine: E, answered: M, act: Act): Promise<void>;
}

export function delegates<E, F extends Fields, M>(
  steps: DelegatedSteps<E, F, M>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  return {
    ...options,
    writes: true,
    isOutside: true,
    run: (_engine, call) => ({
      intent: { kind: "delegated" },
      act: (open, act) => steps.ask(open as E, call, act),
      settle: (open, made, settled) => steps.settle(open as E, made as M, settled as unknown as WriteCall<F>),
      withdraw: (open, made, act) => steps.withdraw(open as E, made as M, act),
    }),
  };
}

/** The kind of the secrets that such a program makes: it alone knows what they are. */
export function defineDelegatedSecret<E>(
  secret: Pick<OutsideSecret<E>, "name" | "revoke"> & {
    extend(
      engine: E,
      ...of: Parameters<NonNullable<OutsideSecret<E>["extend"]>> extends [E, ...infer R] ? R : never
    ): Promise<ExtendedSecret>;
  },
): OutsideSecret<E> {
  return defineOutsideSecret<E>()({
    ...secret,
    create: () => Promise.reject(new TypeError(`${secret.name} is made with an answer`)),
    exists: () => Promise.resolve("unknown"),
  });
}
