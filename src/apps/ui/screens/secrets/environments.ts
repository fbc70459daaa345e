// Compares sibling folders or secrets, such as dev, staging and prod, key by key.
import { forEachParallel } from "../../api/concurrency.ts";
import { isObject, type JsonObject } from "../../api/json.ts";
import { isAllowedNow } from "../../state/capabilities.ts";
import type { Mount } from "../../state/mounts.ts";
import { listsAllNames } from "../../state/names-from-policies.ts";
import { byName } from "../../texts/texts.ts";
import { readSecret, valuesPath } from "./kv.ts";
import { listAll } from "./names.ts";

/** A number: the first environment that has the same value, which may be this one. */
type Cell = number | "missing" | "denied";

export interface ComparedKey {
  /** Relative to each environment; empty if the environments are secrets. */
  readonly secret: string;
  /** Empty if no environment has a readable key in this secret. */
  readonly key: string;
  readonly cells: readonly Cell[];
}

/** Paths relative to an environment. */
interface Listing {
  readonly names: ReadonlySet<string>;
  /** Folders that may not be listed, and so may contain any secret. */
  readonly denied: readonly string[];
  /** False if a policy's list filter may hide secrets. */
  readonly isUnfiltered: boolean;
}

export interface Environments {
  /** Folders with a trailing slash, or secrets. */
  readonly paths: readonly string[];
  readonly listed: readonly Listing[];
  /** Of all of them. */
  readonly secrets: readonly string[];
}

export async function listEnvironments(mount: Mount, paths: readonly string[]): Promise<Environments> {
  const list = async (path: string): Promise<Listing> => {
    const denied: string[] = [];
    const names = path.endsWith("/") ? await listAll(mount, path, denied) : [path];
    const relative = (name: string): string => name.slice(path.length);
    const listPath = `${mount.path}${mount.version === 2 ? "metadata/" : ""}${path}`;
    const isUnfiltered = await listsAllNames(listPath).catch(() => false);
    return { names: new Set(names.map(relative)), denied: denied.map(relative), isUnfiltered };
  };
  const listed = await Promise.all(paths.map(list));
  return { paths, listed, secrets: [...new Set(listed.flatMap(({ names }) => [...names]))].sort(byName) };
}

function mayHave({ names, denied, isUnfiltered }: Listing, secret: string): boolean {
  return !isUnfiltered || names.has(secret) || denied.some((folder) => secret.startsWith(folder));
}

type Content = JsonObject | "missing" | "denied";

async function contentOf(mount: Mount, path: string): Promise<Content> {
  if (!(await isAllowedNow(valuesPath(mount, path), ["read"]))) return "denied";
  return (await readSecret(mount, path))?.data ?? "missing";
}

/** Reads the values, but returns none of them. */
export async function compareSecrets(
  mount: Mount,
  { paths, listed }: Environments,
  secrets: readonly string[],
): Promise<readonly ComparedKey[]> {
  const rows = new Map<string, readonly ComparedKey[]>();
  await forEachParallel(secrets, async (secret) => {
    const reads = paths.map(async (path, at) =>
      listed[at] && !mayHave(listed[at], secret) ? "missing" : contentOf(mount, path + secret),
    );
    rows.set(secret, keysOf(secret, await Promise.all(reads)));
  });
  return secrets.flatMap((secret) => rows.get(secret) ?? []);
}

/** Equal for equal values, whatever the order of their members. */
function canonical(value: unknown): string {
  return JSON.stringify(value, (_, one: unknown) =>
    isObject(one) ? Object.fromEntries(Object.entries(one).sort(([a], [b]) => (a < b ? -1 : 1))) : one,
  );
}

function keysOf(secret: string, contents: readonly Content[]): readonly ComparedKey[] {
  // A deleted KV v2 secret is still listed.
  if (contents.every((one) => one === "missing")) return [];
  const keys = new Set(contents.flatMap((one) => (typeof one === "string" ? [] : Object.keys(one))));
  const cellOf = (content: Content, key: string): Cell => {
    if (typeof content === "string") return content;
    // Without any key, the row compares whether the secret exists.
    if (keys.size === 0) return contents.findIndex((other) => typeof other !== "string");
    if (!Object.hasOwn(content, key)) return "missing";
    const value = canonical(content[key]);
    return contents.findIndex(
      (other) => typeof other !== "string" && Object.hasOwn(other, key) && canonical(other[key]) === value,
    );
  };
  return (keys.size > 0 ? [...keys].sort(byName) : [""]).map((key) => ({
    secret,
    key,
    cells: contents.map((content) => cellOf(content, key)),
  }));
}
