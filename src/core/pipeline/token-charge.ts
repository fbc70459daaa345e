// A request consumes one use of a limited-use token, in a commit of its own. If the leader is replaced after
// that commit, the next one resumes the request without charging it again (docs/decisions/receipts.md).
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request, Ticket } from "#sdk/logical/request.ts";
import { InterruptedAfterUse, type RequestProgress } from "#sdk/logical/request-progress.ts";
import type { CoreResponse } from "../model/core-response.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import type { TokenService } from "../model/services.ts";
import { type TokenEntry, tokenRecord } from "../state/token-entry.ts";
import { receiptOf, receiptOfUse } from "./receipt.ts";

interface Services {
  readonly tokens: TokenService;
  logTimeMs(): number;
}

interface ChargedRequest {
  readonly request: Request;
  readonly ticket?: Ticket | undefined;
  readonly progress: RequestProgress;
}

export class TokenCharge {
  /** The caller, as of the use. */
  readonly principal: Principal;
  readonly #tokens: TokenService;
  readonly #charged: ChargedRequest;

  private constructor(tokens: TokenService, charged: ChargedRequest, principal: Principal) {
    this.principal = principal;
    this.#tokens = tokens;
    this.#charged = charged;
  }

  /** @throws VaultError */
  static async commit(
    { tokens }: Services,
    charged: ChargedRequest,
    caller: Principal,
  ): Promise<TokenCharge> {
    const { ticket, progress } = charged;
    const receipt = ticket && ((after: TokenEntry) => receiptOfUse(ticket, tokenRecord.encode(after)));
    const principal = await tokens.spendUse(caller, receipt);
    progress.record("token-use");
    return new TokenCharge(tokens, charged, principal);
  }

  /** @param use `Request.consumedUse` @throws VaultError if the token has been revoked since */
  static async resume(services: Services, charged: ChargedRequest, use: Uint8Array): Promise<TokenCharge> {
    const { tokens, logTimeMs } = services;
    charged.progress.record("earlier-token-use");
    const entry = tokenRecord.decode(use);
    const principal = await withPoliciesLoaded(() => tokens.resume(entry, charged.request, logTimeMs()));
    return new TokenCharge(tokens, charged, principal);
  }

  /** The error to report if the next leader can resume the request. The token must then be kept. */
  interruption(error: unknown): VaultError | undefined {
    if (!(error instanceof VaultError && error.code === "standby" && this.#charged.progress.isResumable))
      return undefined;
    // The node that resumed the request knows of the use.
    if (this.#charged.request.consumedUse) return error;
    return new InterruptedAfterUse(tokenRecord.encode(this.principal.entry), error.message);
  }

  /**
   * Revokes the token after its last use, whatever the outcome of the request. That deletes its cubbyhole, so
   * the request cannot be resumed afterward, and the commit records the response.
   */
  async finish(result: CoreResponse | undefined): Promise<void> {
    if (!this.principal.entry.isLastUse) return;
    const { ticket, progress } = this.#charged;
    await this.#tokens.retire(
      this.principal,
      ticket && !progress.isExecuted ? receiptOf(ticket, result) : undefined,
    );
  }
}
