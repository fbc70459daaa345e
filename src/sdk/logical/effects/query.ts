// Operations that query another server before they write, for example to check whether a login works.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, ReadCall, WriteCall } from "../path.ts";
import type { Reply } from "../reply.ts";
import type { Act } from "./act.ts";

export interface QuerySteps<E, F extends Fields, M> {
  /** Must change nothing outside. */
  ask(engine: E, call: ReadCall<F>, act: Act): Promise<M>;
  /** Writes what follows from the answer. May run again. */
  settle(engine: E, answered: M, call: WriteCall<F>): MaybePromise<Reply | undefined>;
}

/** An operation that asks another server before it writes. */
export function queriesOutside<E, F extends Fields, M>(
  steps: QuerySteps<E, F, M>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  return {
    ...options,
    writes: true,
    isOutside: true,
    run: (_engine, call) => ({
      intent: { kind: "query" },
      act: (open, act) => steps.ask(open as E, call, act),
      settle: (open, made, settled) => steps.settle(open as E, made as M, settled as unknown as WriteCall<F>),
    }),
  };
}
