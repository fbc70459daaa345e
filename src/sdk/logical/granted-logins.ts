// Users, groups or roles of an auth method whose logins get policies: for those who ask who may do what.
import type { MountViews, ReadStorageView } from "./storage-view.ts";

type Views = Pick<MountViews, "storage" | "cachedStorage">;

export interface GrantedLogins {
  /** Of the API: each of them is at `<folder>/<name>`. */
  readonly folder: string;
  /** In the mount's storage, with a slash at its end. */
  readonly storedBelow: string;
  /** Which part of the storage it is. */
  viewOf(views: Views): ReadStorageView;
  /** Of the tokens of such a login. `undefined`: there is none of this name. */
  policiesOf(view: ReadStorageView, name: string): readonly string[] | undefined;
  /** Other records that `policiesOf` reads, as API paths in the mount. Absent: none. */
  sourcesOf?(view: ReadStorageView, name: string): readonly string[];
  /**
   * Of everybody who logs in by the method, as its settings have it. Absent: none.
   * @param isListed there is a record of this name
   */
  policiesOfAll?(views: Views, isListed: boolean): readonly string[];
  /** What a user in these directory groups gets. Only for methods that also admit users without a record. */
  policiesOfLogin?(views: Views, name: string, groups: readonly string[]): readonly string[];
  /** The entity alias of its logins, if that can change while the record keeps its name. */
  aliasOf?(view: ReadStorageView, name: string): string | undefined;
  /** The record is the account itself. Absent: an external system decides who may log in. */
  readonly storesAccounts?: true;
}
