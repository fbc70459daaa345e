// Decides whose approvals count. Membership is read at each use, so an approval lapses when its approver
// leaves the group.
import type { Factor } from "#sdk/logical/control-group.ts";
import { MAX_ORIGIN, ROOT_CREATOR, type TokenCreator } from "#sdk/logical/token-origin.ts";
import type { Approval, HeldRequest } from "../state/held-request.ts";
import { namespacesDownTo } from "../state/namespace-record.ts";
import type { Transaction } from "../state/transaction.ts";

export interface User {
  /** After merges. */
  readonly id: string;
  readonly name: string;
  readonly isDisabled: boolean;
  /** Including inherited ones. */
  readonly groups: readonly { readonly id: string; readonly name: string }[];
}

export type FindUser = (transaction: Transaction, namespace: string, entityId: string) => User | undefined;

/** Groups and approvers belong to the namespace of the requester's policies. */
export class Approvers {
  /** Those whose approvals count. Each is independent of the requester and of the others. */
  readonly counted: User[] = [];
  readonly #find: (entityId: string, namespace?: string) => User | undefined;
  readonly #namespaces: readonly string[];
  /** The users behind the requester's token. */
  readonly #requesters: ReadonlySet<string>;
  /** The users behind the counted approvals. */
  readonly #approvers = new Set<string>();

  constructor(transaction: Transaction, held: HeldRequest, findUser: FindUser) {
    const { namespace: own, namespacePath } = held.requester;
    this.#find = (entityId, namespace = own) => findUser(transaction, namespace, entityId);
    this.#namespaces = namespacesDownTo(transaction, namespacePath).map(({ namespace }) => namespace);
    this.#requesters = new Set(this.#usersBehind(held.origin));
    for (const approval of held.approvals) {
      const user = this.user(approval.entityId);
      if (!user || this.isOfRequester(approval.origin) || this.hasApproved(approval.origin)) continue;
      this.counted.push(user);
      for (const id of this.#usersBehind(approval.origin)) this.#approvers.add(id);
    }
  }

  /** `undefined`: the entity is deleted or disabled. */
  user(entityId: string): User | undefined {
    const user = entityId === "" ? undefined : this.#find(entityId);
    return user?.isDisabled ? undefined : user;
  }

  /** Whether one user may hold both this token and the requester's, such as by creating them. */
  isOfRequester(origin: Approval["origin"]): boolean {
    return origin.length > MAX_ORIGIN || this.#usersBehind(origin).some((id) => this.#requesters.has(id));
  }

  /** The same for the tokens that have approved. */
  hasApproved(origin: Approval["origin"]): boolean {
    return this.#usersBehind(origin).some((id) => this.#approvers.has(id));
  }

  countFor(factor: Factor): number {
    return this.counted.filter((user) => isMember(user, factor)).length;
  }

  satisfy(factors: readonly Factor[]): boolean {
    return factors.every((factor) => this.countFor(factor) >= factor.approvals);
  }

  /** A token without an entity stands for its holder. Root tokens create the tokens of unrelated users. */
  #usersBehind(origin: readonly TokenCreator[]): string[] {
    return origin.flatMap(({ entityId, accessor }) => {
      if (entityId === ROOT_CREATOR) return [];
      if (entityId === "") return accessor || [];
      // An ancestor may belong to a namespace above, and its entity may have been merged.
      return (
        this.#namespaces.flatMap((namespace) => this.#find(entityId, namespace)?.id ?? [])[0] ?? entityId
      );
    });
  }
}

export function isMember({ groups }: User, { groupNames, groupIds }: Factor): boolean {
  return groups.some(({ id, name }) => groupIds.includes(id) || groupNames.includes(name.toLowerCase()));
}
