// Finds secrets of a folder by their names or custom metadata.
import { utf8 } from "#lib/base/bytes.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { stringifyJson } from "#lib/client/json-text.ts";
import { matchesPattern } from "../pattern.ts";
import { Rejection } from "../rejection.ts";
import type { SecretData } from "../target/target.ts";
import { isMissing, type KvReader } from "./kv-reader.ts";

interface Search {
  readonly path?: string;
  readonly name?: { readonly regexp?: string };
  readonly tags?: Readonly<Record<string, string>>;
}

/** A Kubernetes Secret holds 1 MiB. */
const MAX_FOUND = 1000;

/** @returns each secret as JSON, by its path. @throws Rejection */
export async function findSecrets(reader: KvReader, search: Search = {}): Promise<SecretData> {
  const { path = "", name, tags } = search;
  if (!name?.regexp && !tags)
    throw new Rejection("InvalidSpec", "dataFrom needs extract, or find with name or tags");
  const found = new Map<string, Uint8Array>();
  for (const key of await secretsBelow(reader, withoutSlashes(path))) {
    const isWanted = matchesPattern(name?.regexp ?? "", key) && (!tags || (await hasTags(reader, key, tags)));
    if (!isWanted) continue;
    // The names of deleted secrets are listed, too.
    const fields = await reader.read(key).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
    if (fields) found.set(key, utf8(stringifyJson(fields)));
  }
  return found;
}

async function secretsBelow(reader: KvReader, top: string): Promise<readonly string[]> {
  const folders = [top];
  const secrets: string[] = [];
  for (const folder of folders) {
    for (const entry of await reader.list(folder)) {
      const key = folder === "" ? entry : `${folder}/${entry}`;
      if (entry.endsWith("/")) folders.push(key.slice(0, -1));
      else secrets.push(key);
    }
    if (secrets.length + folders.length > MAX_FOUND)
      throw new Rejection(
        "InvalidSpec",
        `dataFrom.find matches more than ${MAX_FOUND} secrets and prefixes: use a longer path`,
      );
  }
  return secrets;
}

async function hasTags(
  reader: KvReader,
  key: string,
  tags: Readonly<Record<string, string>>,
): Promise<boolean> {
  const attached = await reader.metadata(key);
  return Object.entries(tags).every(([name, value]) => attached[name] === value);
}
