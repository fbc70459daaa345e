// Delegation for handlers: describes the caller as a delegator, and reads with a delegator's permissions.

import { permissionDenied } from "#lib/base/permission-denied.ts";
import type { Delegator, Scope } from "#sdk/logical/delegator.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import type { Delegate, Delegation, Reach } from "../model/delegation.ts";
import type { Principal } from "../model/principal.ts";
import type { DelegationService, NamespaceRef } from "../model/services.ts";
import { tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Delegations } from "./delegations.ts";
import type { PolicyService } from "./services.ts";
import type { TokenFinder } from "./token-finder.ts";
import { originOf } from "./token-origin.ts";

export interface DelegationOptions {
  readonly delegations: Delegations;
  readonly policies: Pick<PolicyService, "exists">;
  readonly finder: TokenFinder;
  read(): Transaction;
}

export type DelegatorCompletion = Pick<DelegationService, "complete">;

/** The engine chooses the path, and its value may refer to other paths. */
const READS: Scope = { paths: ["*"], capabilities: ["read"] };

export class TokenDelegation implements DelegationService {
  readonly #options: DelegationOptions;
  readonly #earlier: DelegatorCompletion;

  constructor(options: DelegationOptions, earlier: DelegatorCompletion) {
    this.#options = options;
    this.#earlier = earlier;
  }

  delegatorOf({ kind, entry }: Principal): Delegator {
    if (kind !== "token") throw permissionDenied("only the holder of a token can delegate access");
    return this.#options.delegations.delegatorOf(entry);
  }

  outlivesToken(
    principal: Principal,
    delegation: Pick<Delegation, "gives" | "within">,
    { namespacePath = "" }: NamespaceRef,
  ): boolean {
    return this.#options.delegations.outlivesToken(
      { ...delegation, by: this.delegatorOf(principal) },
      namespacePath,
    );
  }

  reachOf(delegation: Delegation, holder: Delegate): Reach {
    return this.#options.delegations.reachOf(delegation, holder);
  }

  policyExists(namespace: string, name: string): boolean {
    return this.#options.policies.exists(namespace, name);
  }

  complete(delegator: Delegator): Promise<Delegator> {
    return this.#earlier.complete(delegator);
  }

  readerFor(user: Principal, by: Delegator, at: NamespaceRef): Principal {
    const { namespace, namespacePath = "" } = user.entry;
    const recipient = { namespace, namespacePath, acl: user.in(namespacePath).acl };
    const access = this.#options.delegations.effectiveAcl({ by, gives: READS }, recipient);
    if (!access) throw permissionDenied("the grantor no longer exists");
    return user.delegatedBy(access).in(at.namespacePath ?? "");
  }

  originOf({ entry }: Principal): readonly TokenCreator[] {
    const transaction = this.#options.read();
    return originOf(entry, (name) => transaction.peek(tokenRecord, tokenKey(name)));
  }
}
