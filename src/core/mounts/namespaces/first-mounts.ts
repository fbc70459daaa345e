// The built-in mounts of every namespace.
import type { Transaction } from "../../state/transaction.ts";
import { IDENTITY_MOUNT } from "../identity-mount.ts";
import { type NewMount, writeNewMount } from "../write-mount.ts";

const FIRST_MOUNTS: readonly NewMount[] = [
  {
    path: "sys/",
    kind: "secret",
    type: "system",
    description: "system endpoints used for control, policy and debugging",
    sealWrap: true,
  },
  {
    path: "cubbyhole/",
    kind: "secret",
    type: "cubbyhole",
    description: "per-token private secret storage",
    local: true,
  },
  IDENTITY_MOUNT,
  { path: "auth/token/", kind: "auth", type: "token", description: "token based credentials" },
];

export const FIRST_PATHS: ReadonlySet<string> = new Set(FIRST_MOUNTS.map(({ path }) => path));

/** @param namespacePath with trailing slash; absent: the root */
export function writeFirstMounts(transaction: Transaction, namespace: string, namespacePath?: string): void {
  for (const mount of FIRST_MOUNTS) writeNewMount(transaction, namespace, { ...mount, namespacePath });
}
