// Calls external MFA services, once for each login.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { Request } from "#sdk/logical/request.ts";
import { verifyDuo } from "./duo.ts";
import { verifyOkta } from "./okta.ts";
import { verifyPingid } from "./pingid.ts";
import { ServiceCalls, type ServiceCallsOptions } from "./service-calls.ts";
import { MfaRejection, type ServiceMethod, type VerificationInput } from "./service-method.ts";

/** A request that logs in. The same object is passed each time the handler runs. */
export type LoginRequest = Pick<Request, "remainingMs">;

export class MfaServices {
  readonly #options: ServiceCallsOptions;
  /** A request is retried after a conflict, and the user should not have to confirm twice. */
  readonly #responses = new WeakMap<LoginRequest, Map<string, Promise<string | undefined>>>();

  constructor(options: ServiceCallsOptions) {
    this.#options = options;
  }

  /** @returns why the user did not pass; `undefined`: passed. @throws VaultError upstream_failed */
  verify(
    request: LoginRequest,
    method: ServiceMethod,
    asked: VerificationInput,
  ): Promise<string | undefined> {
    const responses = this.#responses.get(request) ?? new Map<string, Promise<string | undefined>>();
    this.#responses.set(request, responses);
    const question = JSON.stringify([method, asked]);
    const known = responses.get(question) ?? this.#verify(request, method, asked);
    responses.set(question, known);
    return known;
  }

  async #verify(
    request: LoginRequest,
    method: ServiceMethod,
    asked: VerificationInput,
  ): Promise<string | undefined> {
    const remainingMs = request.remainingMs?.bind(request) ?? (() => Number.POSITIVE_INFINITY);
    const calls = new ServiceCalls(this.#options, remainingMs);
    try {
      await callService(calls, method, asked);
      return undefined;
    } catch (error) {
      if (error instanceof MfaRejection) return error.message;
      if (!(error instanceof EgressError)) throw error;
      if (error.failure === "timed out") return error.message;
      throw new VaultError("upstream_failed", error.message, { cause: error });
    }
  }
}

function callService(calls: ServiceCalls, method: ServiceMethod, asked: VerificationInput): Promise<void> {
  if (asked.username === "") throw permissionDenied("no username for the MFA provider");
  switch (method.type) {
    case "duo":
      return verifyDuo(calls, method, asked);
    case "okta":
      return verifyOkta(calls, method, asked);
    case "pingid":
      return verifyPingid(calls, method, asked);
  }
}
