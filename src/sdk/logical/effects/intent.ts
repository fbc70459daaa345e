// The intent of an act on another server. It is committed before the act, so that anything a crash leaves
// behind is found.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Secret } from "#lib/base/secret.ts";

/** Identifies a server of a mount, for example by the name of its configuration. */
export interface Connection {
  /** Each connection has its own work queue. It is no secret, since it becomes part of a storage key. */
  readonly connection: string;
  /** How many acts use the server at a time, on this node. Default: 4. */
  readonly width?: number | undefined;
}

/** The account that a request will create. */
export interface NewAccount<I extends JsonObject = JsonObject> extends Connection {
  /** Its name on the other server. Reserved until the lease ends, so that no two leases share an account. */
  readonly account: string;
  /** Of the role; undefined or 0: the mount's. */
  readonly ttlSeconds?: number | undefined;
  readonly maxTtlSeconds?: number | undefined;
  readonly renewable: boolean;
  /** Stored with the lease: all that renewal and revocation need. */
  readonly internal: I;
}

export interface CredentialChange extends Connection {
  readonly name: string;
  /** Ignored while another change is running, which is then completed instead. */
  readonly next: Secret;
}

/** When a secret expires by the clock of the other server, plus a few seconds. */
export interface Validity {
  readonly untilWallMs: number;
}

export type Intent =
  | { readonly kind: "secret"; readonly secret: string; readonly account: NewAccount }
  | { readonly kind: "credential"; readonly credential: string; readonly change: CredentialChange }
  /** The act leaves nothing behind that would need a cleanup. */
  | { readonly kind: "query" }
  /** What the act creates is only known from its answer. */
  | { readonly kind: "delegated" };
