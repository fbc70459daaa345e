// The two role paths of most engines and auth methods: the list, and one role by name.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import {
  type AnyPath,
  definePath,
  type OperationDeclaration,
  type PathDeclaration,
  type ReadCall,
  reads,
  type WriteCall,
  writes,
} from "#sdk/logical/path.ts";
import { namesPath } from "./list-names.ts";
import type { StoredFolder } from "./stored-folder.ts";

export interface Roles<E, F extends Fields, T>
  extends Pick<
    PathDeclaration<E, F>,
    "fields" | "defaults" | "keepsOmitted" | "caseless" | "createsWithUpdate" | "summary"
  > {
  /** Such as `roles/:name`. */
  readonly pattern: string;
  /** Where the names are listed. Default: at the pattern without its last part. */
  readonly listedAt?: readonly string[];
  /** Default: names of all roles. */
  readonly listSummary?: string;
  /** What happens to the credentials or tokens that a deleted role issued. */
  readonly afterDeletion: string;
  readonly stored: StoredFolder<T>;
  /** `storage` if logins write the records or a release stored them there. Default: `cachedStorage`. */
  readonly area?: "cachedStorage" | "storage";
  readonly deleted?: (call: WriteCall, name: string) => void;
  readonly describe: (role: T, name: string) => JsonObject;
  readonly update: OperationDeclaration<E, F>;
}

/** Infers the types of its handlers from the fields. */
export function defineRoles<E>(): <const F extends Fields, T>(roles: Roles<E, F, T>) => AnyPath<E>[] {
  return ({ pattern, stored, area = "cachedStorage", ...roles }) => {
    const [list = "", parameter = ""] = pattern.split("/:");
    const nameOf = ({ fields }: Pick<ReadCall, "fields">) => String(fields[parameter] ?? "");
    return [
      ...(roles.listedAt ?? [list]).map((at) =>
        namesPath<E>({
          pattern: at,
          summary: roles.listSummary ?? "Names of all roles.",
          list: (call) => stored.list(call[area], call.fields),
        }),
      ),
      definePath<E>()(roles.fields, {
        pattern,
        takesBounds: true,
        summary: roles.summary,
        ...(roles.defaults && { defaults: roles.defaults }),
        ...(roles.keepsOmitted && { keepsOmitted: roles.keepsOmitted }),
        ...(roles.caseless && { caseless: roles.caseless }),
        ...(roles.createsWithUpdate && { createsWithUpdate: true }),
        exists: (_mount, call) => stored.has(call[area], nameOf(call)),
        operations: {
          read: reads(
            (_mount, call) => {
              const name = nameOf(call);
              const role = stored.find(call[area], name);
              return role && { data: roles.describe(role, name) };
            },
            { summary: "Read a role." },
          ),
          update: roles.update,
          delete: writes(
            (_mount, call) => {
              stored.delete(call[area], nameOf(call));
              roles.deleted?.(call, nameOf(call));
            },
            { summary: `Delete a role. ${roles.afterDeletion}` },
          ),
        },
      }),
    ];
  };
}
