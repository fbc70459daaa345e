import { withoutSlashes } from "#lib/base/slashes.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { FunctionError, SafeError } from "../function-error.ts";
import { fromBytes } from "../text/byte-text.ts";
import { trimSpace } from "../text/letters.ts";
import { quote } from "../text/quoted.ts";
import type { Dict } from "../values/value.ts";

/** Paths are as the template gives them, without slashes at the ends. */
export type VaultDependency =
  | {
      kind: "read";
      path: string;
      query: string;
      /** No error if the secret does not exist. */
      mayBeAbsent?: boolean;
      /** For the entry of a folder: the version of the mount when it was listed. */
      wasKv2?: boolean;
    }
  | { kind: "write"; path: string; data: Readonly<Record<string, string>> }
  | { kind: "list"; path: string }
  | { kind: "certificate"; path: string; data: Readonly<Record<string, string>> };

export interface VaultSecret {
  requestId: string;
  leaseId: string;
  leaseDurationSeconds: number;
  /** The part of the duration that had passed when a proxy returned the lease or token from its cache. */
  ageMs?: number | undefined;
  isRenewable: boolean;
  data: Dict | undefined;
  warnings: readonly string[];
  auth: VaultAuth | undefined;
  wrapping: VaultWrapping | undefined;
}
export interface VaultAuth {
  clientToken: string;
  accessor: string;
  policies: readonly string[];
  metadata: Readonly<Record<string, string>>;
  leaseDurationSeconds: number;
  isRenewable: boolean;
  hasUseLimit?: true;
}
export interface VaultWrapping {
  token: string;
  ttlSeconds: number;
  creationTimeMs: number;
  wrappedAccessor: string;
}

export type VaultResponse =
  | {
      kind: "secret";
      /** Undefined if the response to a write was empty. */
      secret: VaultSecret | undefined;
      isKv2: boolean;
      /** From a KV mount, so its fields say nothing about its lifetime. */
      isStatic?: boolean;
    }
  /** `folder` is the path from which the listed entries are read. */
  | { kind: "names"; names: readonly string[]; folder: string; isKv2?: true; warnings?: readonly string[] }
  | {
      kind: "certificate";
      certificate: string;
      privateKey: string;
      caChain: readonly string[];
      secret: VaultSecret;
    };

/** A unique name for logs and errors. It does not contain the values that are written. */
export function nameOfDependency(dependency: VaultDependency): string {
  switch (dependency.kind) {
    case "read":
      return `vault.read(${dependency.path}${queryName(dependency.query)}${dependency.mayBeAbsent ? " if it exists" : ""})`;
    case "list":
      return `vault.list(${dependency.path})`;
    case "write":
    case "certificate": {
      const written = Buffer.from(JSON.stringify(Object.entries(dependency.data).sort()));
      const digest = Buffer.from(digestOf("sha2-256", written)).toString("hex").slice(0, 32);
      return `vault.${dependency.kind === "write" ? "write" : "pki"}(${dependency.path} -> ${digest})`;
    }
  }
}

function queryName(query: string): string {
  const version = /^version=(\d+)$/.exec(query)?.[1];
  if (version !== undefined) return `.v${version}`;
  return query === "" ? "" : `?${query}`;
}

/** @param path a byte text. @throws FunctionError */
export function cleanPath(path: string, what: "read" | "write" | "list"): string {
  const clean = withoutSlashes(trimSpace(path));
  if (clean === "")
    throw new FunctionError(`vault.${what}: invalid format: ${quote(clean)}`, "the path is empty");
  // Vault's client merges slashes, which templates produce by joining a listed folder and a name.
  return fromBytes(clean.replace(/^[^?]*/, (start) => start.replace(/\/{2,}/g, "/")));
}

/** A path can have a query, such as `?version=2`. `%` and `#` in a path are written as `%25` and `%23`. */
export function readDependency(path: string): VaultDependency & { kind: "read" } {
  const clean = cleanPath(path, "read");
  const [whole = ""] = clean.split("#");
  const [encoded = "", ...query] = whole.split("?");
  try {
    return { kind: "read", path: decodeURIComponent(encoded), query: query.join("?") };
  } catch {
    throw new SafeError("vault.read: invalid URL escape in the path; write % as %25");
  }
}
