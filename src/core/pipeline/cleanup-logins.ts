// Lets administrators log in while the remaining disk space is reserved for cleanup. Each gets only a few
// logins, because the client that has filled the disk may be an administrator too.
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { MintedToken } from "../model/core-response.ts";
import type { Dispatcher } from "../model/dispatcher.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";

/** An administrator is a caller who may use this path. */
const REVOKE_TOKENS = "sys/leases/revoke-prefix/auth/";
const PERIOD_MS = 3_600_000;
/** In one period, on one request thread. */
const MAX_LOGINS_OF_CALLER = 10;
const MAX_CALLERS = 256;

export class CleanupLogins {
  readonly #dispatcher: Pick<Dispatcher, "check" | "identifyCredential">;
  readonly #logins = new Map<string, number>();
  #periodEndsAtMs = 0;

  constructor(dispatcher: Pick<Dispatcher, "check" | "identifyCredential">) {
    this.#dispatcher = dispatcher;
  }

  /** Whether the request that returns `token` counts as cleanup. */
  async admit(request: Request, token: MintedToken, nowMs: number): Promise<boolean> {
    if (!(await this.#isAdministrator(request, token.pendingPolicies ?? token.policies))) return false;
    if (nowMs >= this.#periodEndsAtMs) {
      this.#logins.clear();
      this.#periodEndsAtMs = nowMs + PERIOD_MS;
    }
    const caller = `${request.namespace} ${token.entityId} ${request.path}`;
    const count = this.#logins.get(caller) ?? 0;
    if (count >= MAX_LOGINS_OF_CALLER || (count === 0 && this.#logins.size >= MAX_CALLERS)) return false;
    this.#logins.set(caller, count + 1);
    return true;
  }

  async #isAdministrator(request: Request, policies: readonly string[]): Promise<boolean> {
    // Only the holder of a root token gets one, and needs no other.
    if (policies.includes(ROOT_POLICY)) return false;
    const credential = { name: "login", policies, current: () => undefined };
    const principal = await withPoliciesLoaded(() =>
      this.#dispatcher.identifyCredential(credential, request),
    );
    const revocation: Request = {
      ...request,
      operation: "update",
      path: REVOKE_TOKENS,
      parameters: new Map(),
    };
    return this.#dispatcher.check(revocation, principal);
  }
}
