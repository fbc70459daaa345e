// Resolves secret references. Each is a sub-request with the reader's permissions.
import { isPlainDenial } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { fieldsIn, isVersioned, type SecretFields } from "#sdk/framework/secret-fields.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { Item } from "../drafts/item.ts";
import type { Format } from "../namespaces/format.ts";
import { insertedSize, type Reference, referencesIn, withSecrets } from "./reference.ts";

const MAX_SECRETS = 200;
/** A secret counts once for each reference to it. */
const MAX_INSERTED_MIB = 4;

export interface Resolved {
  readonly items: readonly Item[];
  /** The resolved values, in item order. */
  readonly secrets: readonly string[];
}

/** @throws VaultError that names the reference, never a value */
export async function resolveSecrets(
  items: readonly Item[],
  format: Format,
  paths: () => SubRequests,
): Promise<Resolved> {
  const references = items.flatMap(({ value }) => referencesIn(value));
  if (references.length === 0) return { items, secrets: [] };
  const secrets = await readSecrets(references, format, paths());
  const resolved = items.map(async (item) =>
    referencesIn(item.value).length === 0
      ? item
      : { ...item, value: await withSecrets(item.value, format, secrets) },
  );
  return { items: await Promise.all(resolved), secrets: [...secrets.values()] };
}

async function readSecrets(
  references: readonly Reference[],
  format: Format,
  others: SubRequests,
): Promise<ReadonlyMap<string, string>> {
  const byPath = Map.groupBy(references, ({ path }) => path);
  if (byPath.size > MAX_SECRETS) throwInvalid(`the settings refer to more than ${MAX_SECRETS} secrets`);
  const found = new Map<string, string>();
  const pause = timeSlices();
  let size = 0;
  for (const [path, ofPath] of byPath) {
    await pause();
    const fields = await fieldsAt(others, path, ofPath[0]?.text ?? path);
    for (const { text, field } of ofPath) {
      const secret = secretIn(fields, field, text);
      size += insertedSize(secret, format);
      if (size > MAX_INSERTED_MIB * 1024 * 1024)
        throwInvalid(`${text}: the resolved secret references exceed the limit of ${MAX_INSERTED_MIB} MiB`);
      found.set(text, secret);
    }
  }
  return found;
}

function secretIn(fields: SecretFields | undefined, field: string, text: string): string {
  const value = fields && Object.hasOwn(fields, field) ? fields[field] : undefined;
  if (value === undefined || value === null)
    throwInvalid(`${text}: there is no such ${fields ? "field" : "secret"}`);
  return typeof value === "string" ? value : JSON.stringify(value);
}

async function fieldsAt(others: SubRequests, path: string, text: string): Promise<SecretFields | undefined> {
  try {
    return fieldsIn(others, path, await others.read(dataPathOf(others, path)));
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    if (error.code === "permission_denied") {
      throw new VaultError(
        "permission_denied",
        `${text}: permission denied on this secret, which the settings reference`,
        {
          cause: error.cause,
        },
      );
    }
    if (error.code === "not_found" || error.code === "unsupported_path") return undefined;
    const reason = isPlainDenial(error.message) ? "cannot be read" : error.message;
    throw new VaultError(error.code, `${text}: ${reason}`, { cause: error.cause });
  }
}

/** KV v2 paths may omit `data/`, as in the CLI. */
export function dataPathOf(others: Pick<SubRequests, "mountOf">, path: string): string {
  const mount = others.mountOf(path);
  if (!mount || !isVersioned(others, path)) return path;
  const name = path.slice(mount.path.length);
  return name.startsWith("data/") ? path : `${mount.path}data/${name}`;
}
