// The mount `identity/`. The leader adds it to clusters that were created before it existed.
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { mountKey } from "../state/mount-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { type NewMount, writeNewMount } from "./write-mount.ts";

export const IDENTITY_MOUNT = {
  path: "identity/",
  kind: "secret",
  type: "identity",
  description: "identity store",
} as const satisfies NewMount;

/** @returns whether it was missing */
export function addIdentityMount(transaction: Transaction): boolean {
  if (transaction.has(mountKey(ROOT_NAMESPACE, IDENTITY_MOUNT.path))) return false;
  writeNewMount(transaction, ROOT_NAMESPACE, IDENTITY_MOUNT);
  return true;
}
