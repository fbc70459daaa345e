// Turns the data of a JSON or YAML file into secrets.

import { FoundItems } from "./found-items.ts";
import { base64Bytes, isRecord, type Json, recordIn, textIn } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type SecretFile, UnreadableFile } from "./secret-file.ts";

/** Each object is a secret at the path of its key. All other values form one secret named `title`. */
export function readNamed(format: string, title: string, documents: readonly Json[]): SecretFile {
  if (documents.some(hasKubernetesSecrets)) return readKubernetes(documents.flatMap(objectsOf), title);
  const found = new FoundItems(format);
  for (const [at, data] of documents.entries()) {
    const folder = documents.length > 1 ? folderOf(data, at) : "";
    const entries = Object.entries(data);
    for (const [path, value] of entries) if (isRecord(value)) found.addSecret(folder + path, value);
    const others = entries.filter(([, value]) => !isRecord(value));
    if (others.length > 0) found.addSecret(folder + title, Object.fromEntries(others));
  }
  return found.file;
}

/** Documents repeat each other's keys, so each gets a folder, named after its Spring profile, if any. */
function folderOf(document: Json, at: number): string {
  const profile =
    settingOf(document, "spring.config.activate.on-profile") || settingOf(document, "spring.profiles");
  if (profile) return `${profile}/`;
  return at === 0 ? "" : `document ${at + 1}/`;
}

/** Each dot of the name may be a level of nesting or part of a key. */
function settingOf(data: Json, name: string): string {
  const parents = Object.keys(data).filter((key) => name.startsWith(`${key}.`));
  const nested = parents.map((key) => settingOf(recordIn(data, key), name.slice(key.length + 1)));
  return nested.find(Boolean) ?? textIn(data, name);
}

function hasKubernetesSecrets(data: Json): boolean {
  return data.apiVersion === "v1" && ["Secret", "SecretList", "List"].includes(textIn(data, "kind"));
}

function objectsOf(data: Json): readonly Json[] {
  // The API's own list omits the kind of its items.
  if (data.kind === "SecretList") return itemsOf(data).map((item) => ({ kind: "Secret", ...item }));
  return data.kind === "List" ? itemsOf(data) : [data];
}

function readKubernetes(objects: readonly Json[], title: string): SecretFile {
  const found = new FoundItems("Kubernetes");
  const namespaceOf = (object: Json): string => textIn(recordIn(object, "metadata"), "namespace");
  const spansNamespaces = new Set(objects.map(namespaceOf).filter(Boolean)).size > 1;
  const nameOf = (object: Json): string => textIn(recordIn(object, "metadata"), "name") || title;
  // A Deployment often has the name of its Secret, which must not appear to be left out.
  const secretNames = new Set(objects.filter(({ kind }) => kind === "Secret").map(nameOf));
  for (const object of objects) {
    const folder = spansNamespaces ? `${namespaceOf(object)}/` : "";
    const name = folder + nameOf(object);
    checkLimit(name.length, LIMITS.path);
    if (object.kind !== "Secret") {
      found.leaveOut(
        secretNames.has(nameOf(object)) ? `${textIn(object, "kind")} ${name}` : name,
        "not supported",
      );
      continue;
    }
    const decoded = Object.entries(valuesIn(object, "data", name)).flatMap(([key, value]) => {
      checkLimit(key.length, LIMITS.path);
      const text = textOf(base64Bytes(value, `${name}: ${key}`));
      if (text === undefined) found.leaveOut(`${name}: ${key}`, "not supported");
      return text === undefined ? [] : [[key, text] as const];
    });
    const values = { ...Object.fromEntries(decoded), ...valuesIn(object, "stringData", name) };
    if (Object.keys(values).length > 0) found.addSecret(name, values);
    else found.leaveOut(name, "empty");
  }
  return found.file;
}

function itemsOf({ items }: Json): readonly Json[] {
  const list = items || [];
  if (!Array.isArray(list) || !list.every(isRecord))
    throw new UnreadableFile("not valid", "items must be a list of objects");
  return list;
}

function valuesIn(secret: Json, part: "data" | "stringData", name: string): Json {
  const values = secret[part] ?? "";
  if (values === "") return {};
  if (!isRecord(values)) throw new UnreadableFile("not valid", `${part} of ${name} must map keys to values`);
  return values;
}

/** @returns undefined for binary data */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
