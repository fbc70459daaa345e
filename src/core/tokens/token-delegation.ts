// Delegation as handlers use it: naming the caller as a giver, and reading with a giver's permissions.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import type { Giver, Scope } from "#sdk/logical/giver.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import type { Delegation, GrantHolder, Reach } from "../model/delegation.ts";
import type { Principal } from "../model/principal.ts";
import type { DelegationService, RequestPlace } from "../model/services.ts";
import { tokenKey, tokenRecord } from "../state/token-entry.ts";
import { EarlierGivers, type EarlierGiversOptions } from "./earlier-givers.ts";
import { originOf } from "./token-origin.ts";

/** The engine chooses the path, and its value may refer to other paths. */
const READS: Scope = { paths: ["*"], capabilities: ["read"] };

export class TokenDelegation implements DelegationService {
  readonly #options: EarlierGiversOptions;
  readonly #earlier: EarlierGivers;

  constructor(options: EarlierGiversOptions) {
    this.#options = options;
    this.#earlier = new EarlierGivers(options);
  }

  giverOf({ kind, entry }: Principal): Giver {
    if (kind !== "token") throw permissionDenied("only the holder of a token can delegate access");
    return this.#options.delegations.giverOf(entry);
  }

  outlivesToken(
    principal: Principal,
    delegation: Pick<Delegation, "gives" | "within">,
    { namespacePath = "" }: RequestPlace,
  ): boolean {
    return this.#options.delegations.outlivesToken(
      { ...delegation, by: this.giverOf(principal) },
      namespacePath,
    );
  }

  reachOf(delegation: Delegation, holder: GrantHolder): Reach {
    return this.#options.delegations.reachOf(delegation, holder);
  }

  complete(giver: Giver): Promise<Giver> {
    return this.#earlier.complete(giver);
  }

  readerFor(user: Principal, by: Giver, at: RequestPlace): Principal {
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
