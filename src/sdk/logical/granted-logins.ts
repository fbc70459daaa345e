// The users, groups or roles of an auth method that assign policies, for access reviews.
import type { MountViews, ReadStorageView } from "./storage-view.ts";

type Views = Pick<MountViews, "storage" | "cachedStorage">;

export interface GrantedLogins {
  /** Each record's API path is `<folder>/<name>`. */
  readonly folder: string;
  /** Storage prefix, with a trailing slash. */
  readonly storedBelow: string;
  /** Selects the storage view that holds the records. */
  viewOf(views: Views): ReadStorageView;
  /** The policies of such a login's tokens. `undefined`: no record has this name. */
  policiesOf(view: ReadStorageView, name: string): readonly string[] | undefined;
  /** A login can get other policies than those of `policiesOf`, so access reports name the record instead. */
  isDecidedAtLogin?(view: ReadStorageView, name: string): boolean;
  /** Other records that `policiesOf` reads, as API paths in the mount. Absent: none. */
  sourcesOf?(view: ReadStorageView, name: string): readonly string[];
  /** Policies that the settings assign to every login. @param isListed a record has this name */
  policiesOfAll?(views: Views, isListed: boolean): readonly string[];
  /** Whether the settings add `default` to every login. Absent: `policiesOf` includes it if it applies. */
  addsDefault?(views: Views): boolean;
  /** What a user in these directory groups gets. Only for methods that also admit users without a record. */
  policiesOfLogin?(views: Views, name: string, groups: readonly string[]): readonly string[];
  /** The entity alias of its logins, if that can change while the record keeps its name. */
  aliasOf?(view: ReadStorageView, name: string): string | undefined;
  /** The record is the account itself. Absent: an external system decides who may log in. */
  readonly storesAccounts?: true;
}
