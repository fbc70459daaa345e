// Requests that another program carries out as a whole. Only its answer tells what it has made, so a lease is
// recorded with the answer, and what cannot be recorded is taken back.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { ExternalCall } from "./external-call.ts";
import { defineExternalSecret, type ExtendedSecret, type ExternalSecret } from "./leased-secret.ts";

export interface DelegatedSteps<E, F extends Fields, M> {
  /** Sent once. @throws VaultError for what the program refuses */
  ask(engine: E, call: WriteCall<F>, externalCall: ExternalCall): Promise<M>;
  /** Writes what follows from the answer. May run again. */
  commitOutcome(engine: E, received: M, call: WriteCall<F>): MaybePromise<Response | undefined>;
  /** The outcome cannot be committed: what the program has made for the request ends. */
  withdraw(engine: E, received: M, externalCall: ExternalCall): Promise<void>;
}

export function delegates<E, F extends Fields, M>(
  steps: DelegatedSteps<E, F, M>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  return {
    ...options,
    writes: true,
    isExternal: true,
    run: (_engine, call) => ({
      intent: { kind: "delegated" },
      execute: (open, externalCall) => steps.ask(open as E, call, externalCall),
      commitOutcome: (open, made, settled) =>
        steps.commitOutcome(open as E, made as M, settled as unknown as WriteCall<F>),
      withdraw: (open, made, externalCall) => steps.withdraw(open as E, made as M, externalCall),
    }),
  };
}

/** The kind of the secrets that such a program makes: it alone knows what they are. */
export function defineDelegatedSecret<E>(
  secret: Pick<ExternalSecret<E>, "name" | "revoke"> & {
    extend(
      engine: E,
      ...of: Parameters<NonNullable<ExternalSecret<E>["extend"]>> extends [E, ...infer R] ? R : never
    ): Promise<ExtendedSecret>;
  },
): ExternalSecret<E> {
  return defineExternalSecret<E>()({
    ...secret,
    create: () => Promise.reject(new TypeError(`${secret.name} is made with an answer`)),
    exists: () => Promise.resolve("unknown"),
  });
}
