// Turns the data of a JSON or YAML file into secrets.
import { FoundItems } from "./found-items.ts";
import { base64Bytes, isRecord, type Json, listIn, recordIn, textIn } from "./json-parts.ts";
import type { SecretFile } from "./secret-file.ts";

/** Each object is a secret at the path of its key. All other values form one secret named `title`. */
export function readNamed(format: string, title: string, data: Json): SecretFile {
  if (data.apiVersion === "v1") {
    if (data.kind === "Secret") return readKubernetes([data], title);
    if (data.kind === "List") return readKubernetes(listIn(data, "items"), title);
    // The API's own list omits the kind of its items.
    if (data.kind === "SecretList")
      return readKubernetes(
        listIn(data, "items").map((item) => ({ kind: "Secret", ...item })),
        title,
      );
  }
  const found = new FoundItems(format);
  const entries = Object.entries(data);
  for (const [path, value] of entries) if (isRecord(value)) found.addSecret(path, value);
  const others = entries.filter(([, value]) => !isRecord(value));
  if (others.length > 0) found.addSecret(title, Object.fromEntries(others));
  return found.file;
}

function readKubernetes(objects: readonly Json[], title: string): SecretFile {
  const found = new FoundItems("Kubernetes");
  const namespaceOf = (object: Json): string => textIn(recordIn(object, "metadata"), "namespace");
  const spansNamespaces = new Set(objects.map(namespaceOf).filter(Boolean)).size > 1;
  for (const object of objects) {
    const folder = spansNamespaces ? `${namespaceOf(object)}/` : "";
    const name = folder + (textIn(recordIn(object, "metadata"), "name") || title);
    if (object.kind !== "Secret") {
      found.leaveOut(name, "not supported");
      continue;
    }
    const decoded = Object.entries(recordIn(object, "data")).flatMap(([key, value]) => {
      const text = textOf(base64Bytes(value, `${name}: ${key}`));
      if (text === undefined) found.leaveOut(`${name}: ${key}`, "not supported");
      return text === undefined ? [] : [[key, text] as const];
    });
    const values = { ...Object.fromEntries(decoded), ...recordIn(object, "stringData") };
    if (Object.keys(values).length > 0) found.addSecret(name, values);
    else found.leaveOut(name, "empty");
  }
  return found.file;
}

/** @returns undefined for binary data */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
