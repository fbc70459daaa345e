// How an engine asks for other paths of the API: each as a request of its own, which policies decide and the
// audit log records.
import type { Secret } from "#lib/base/secret.ts";
import type { Delegator, Scope } from "./delegator.ts";
import type { Operation } from "./operation.ts";
import type { Caller, Parameter } from "./request.ts";
import type { Response } from "./response.ts";
import type { TokenCreator } from "./token-origin.ts";

/** A caller whom a path without a token has let in by a proof of its own, such as a signature. */
export interface ClientCredential {
  /** For the audit log. */
  readonly name: string;
  /** What they allow is all that he may do. */
  readonly policies: readonly string[];
}

/** The holder of a token that the caller passes on, as a proxy does for the programs behind it. */
export interface Bearer {
  readonly token: Secret;
  /** From which he has sent it. */
  readonly address: string;
}

/** Where a path leads. */
export interface PathMount {
  /** With trailing slash. */
  readonly path: string;
  readonly type: string;
  readonly options: Readonly<Record<string, string>>;
}

export interface Obtained {
  readonly response: Response | undefined;
  /** Of what was made for this read. `undefined`: it was there. */
  readonly lease: { readonly id: string; readonly seconds: number } | undefined;
}

export interface EntitlingUpdate {
  readonly path: string;
  readonly parameters: ReadonlyMap<string, Parameter>;
}

export interface SubRequests {
  /** Whose requests these are. */
  readonly caller: Caller;
  /** Names the caller in a record that delegates access, such as one with a `givesRights: "path"` field. */
  delegator(): Delegator;
  /** Whether such a delegation would keep working after the caller's token has expired or been revoked. */
  outlivesToken(delegation: { readonly gives: Scope; readonly within?: string }): boolean;
  /** Whether policies allow a plain read there, or a write with these (default: any) parameters. */
  may(operation: Operation, path: string, parameters?: ReadonlyMap<string, Parameter>): boolean;
  /** Whether the caller's own policies allow a plain read there. Granted access cannot be passed on. */
  mayShare(path: string): boolean;
  /**
   * Whether a policy has a deny rule for the path. Lists with details omit such rows.
   * @param allowed a rule that also matches this path does not count: a more specific one has overridden it
   */
  denies(path: string, allowed?: string): boolean;
  /**
   * Reads what a secrets engine keeps there. What a read would make anew, such as an account, is refused.
   * @throws VaultError as the same request of the caller would
   */
  read(path: string, parameters?: ReadonlyMap<string, Parameter>): Promise<Response | undefined>;
  /**
   * The same, and what the read makes ends with the caller's token. A handler may run again, so it first
   * looks for what it has obtained before, and stored by `commitPart`.
   */
  obtain(path: string): Promise<Obtained>;
  /** Whether something obtained is still good. */
  holds(leaseId: string): Promise<boolean>;
  /**
   * Of a holder it counts as a use of his token. So it is for handlers that run once: those that make one
   * read at most, and no write.
   */
  update(path: string, parameters: ReadonlyMap<string, Parameter>): Promise<Response | undefined>;
  /**
   * Reads for this caller with the giver's permissions.
   * @param use the update that entitles the caller to it @throws VaultError permission_denied: giver is gone
   */
  onBehalfOf(delegator: Delegator, use: EntitlingUpdate): Promise<SubRequests>;
  /** The caller's token and those from which it descends. */
  origin(): readonly TokenCreator[];
  /** `undefined`: no mount holds the path. Whether the caller may know of it is for `read` to decide. */
  mountOf(path: string): PathMount | undefined;
}
