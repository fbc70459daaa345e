// Requests that a plugin executes entirely. Only its response shows what it created, so the lease is recorded
// afterward, and anything that cannot be recorded is revoked.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { ExternalCall } from "./external-call.ts";
import { defineExternalSecret, type ExtendedSecret, type ExternalSecret } from "./leased-secret.ts";

/** `ask` waited for the plugin and sent nothing, so that the core can authorize the request again first. */
export const NOT_SENT = Symbol("not sent");

export interface DelegatedSteps<E, F extends Fields, M> {
  /** Sent once. @throws VaultError if the plugin rejects the request */
  ask(engine: E, call: WriteCall<F>, externalCall: ExternalCall): Promise<M | typeof NOT_SENT>;
  /** Stores the result. May be retried. */
  commitOutcome(engine: E, received: M, call: WriteCall<F>): MaybePromise<Response | undefined>;
  /** Revokes what the plugin created if the outcome cannot be committed. */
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

/** A kind of secret that is opaque to everything but the plugin. */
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
