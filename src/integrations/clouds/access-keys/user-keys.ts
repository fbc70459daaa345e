// One user's access keys, in a cloud whose API matches AWS IAM's, such as Alibaba Cloud.
import { explained } from "../rejected-call.ts";
import { ServiceRejection } from "../service-call.ts";
import { type ListedKey, wholeSecondsMs } from "./key-listing.ts";
import type { UserKeys } from "./key-rotation.ts";

export interface KeyCalls extends Pick<UserKeys, "create" | "works"> {
  /** Repeatable. @throws ServiceRejection, EgressError */
  readonly change: (action: string, parameters: Readonly<Record<string, string>>) => Promise<unknown>;
  /** @throws as `change` */
  readonly list: (onDate: (cloudMs: number) => void) => Promise<readonly ListedKey[]>;
  /** The parameter that names a key. */
  readonly idName: string;
  readonly isAbsent: (error: unknown) => boolean;
}

export function userKeysBy(calls: KeyCalls): UserKeys {
  const { isAbsent, idName } = calls;
  const change = async (
    action: string,
    parameters: Record<string, string>,
    passes: (error: unknown) => boolean,
  ) => {
    try {
      await calls.change(action, parameters);
    } catch (error) {
      if (!passes(error)) await explained(action, Promise.reject(error));
    }
  };
  return {
    async list() {
      try {
        let atMs = 0;
        const keys = await calls.list((cloudMs) => {
          atMs = wholeSecondsMs(cloudMs);
        });
        return { keys, atMs };
      } catch (error) {
        if (isDenied(error)) return undefined;
        return await explained("listing access keys", Promise.reject(error));
      }
    },
    create: () => calls.create(),
    // Policies written for Vault lack this permission, since Vault deletes keys immediately.
    disable: (id) =>
      change(
        "UpdateAccessKey",
        { [idName]: id, Status: "Inactive" },
        (error) => isAbsent(error) || isDenied(error),
      ),
    delete: (id) => change("DeleteAccessKey", { [idName]: id }, isAbsent),
    works: (key) => calls.works(key),
  };
}

function isDenied(error: unknown): boolean {
  return error instanceof ServiceRejection && error.status === 403;
}
