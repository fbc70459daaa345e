// Operations that query an external system before they write, for example to verify a login.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, ReadCall, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { ExternalCall } from "./external-call.ts";

export interface QuerySteps<E, F extends Fields, M> {
  /** Must have no external effects. */
  ask(engine: E, call: ReadCall<F>, externalCall: ExternalCall): Promise<M>;
  /** Stores the result. May be retried. */
  commitOutcome(engine: E, received: M, call: WriteCall<F>): MaybePromise<Response | undefined>;
}

export function queriesExternal<E, F extends Fields, M>(
  steps: QuerySteps<E, F, M>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  return {
    ...options,
    writes: true,
    isExternal: true,
    run: (_engine, call) => ({
      intent: { kind: "query" },
      execute: (open, externalCall) => steps.ask(open as E, call, externalCall),
      commitOutcome: (open, made, settled) =>
        steps.commitOutcome(open as E, made as M, settled as unknown as WriteCall<F>),
    }),
  };
}
