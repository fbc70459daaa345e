// The Node.js that images and Linux packages bundle. bin/coffer prefers it to the system's.
import { join } from "node:path";
import { type Architecture, copyTree, fetchPackage } from "./runtime-packages.ts";

export const NODE_VERSION = "26.15.1";
/** Relative to the program's folder. */
export const RUNTIME = "runtime";

/** As `npm view node-linux-ARCHITECTURE@VERSION dist.integrity` prints them. */
const INTEGRITY: Readonly<Record<Architecture, string>> = {
  x64: "sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==",
  arm64: "sha512-NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==",
};

/** @throws Error if it is neither in npm's cache nor in the registry */
export function bundleNode(program: string, architecture: Architecture): void {
  const name = `node-linux-${architecture}`;
  fetchPackage({ name, version: NODE_VERSION, integrity: INTEGRITY[architecture] }, (from) => {
    for (const part of ["bin/node", "LICENSE"]) copyTree(join(from, part), join(program, RUNTIME, part));
  });
}
