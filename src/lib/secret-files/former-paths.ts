// The paths that 0.1.0 gave imported secrets. A repeated import must find them, so these rules never change.
import { LIMITS } from "./limits.ts";
import type { SecretFile } from "./secret-file.ts";

interface NamedItem {
  readonly folder: string;
  readonly title: string;
  readonly former?: string | undefined;
  readonly values: readonly (readonly [name: string, value: unknown])[];
}

/** @param items in the order of the file */
export function formerPathsOf<T extends NamedItem>(items: readonly T[]): Map<T, string> {
  const paths = new Map<T, string>();
  const lastNumbers = new Map<string, number>();
  for (const item of items) {
    const user = segment(fieldOf(item, "username"));
    const [, host = ""] = /^(?:\w+:\/\/)?([^/:?#\s]+)/.exec(fieldOf(item, "url")) ?? [];
    const { former = `${item.folder}/${segment(item.title)}` } = item;
    const at = former.lastIndexOf("/") + 1;
    const name = segment(former.slice(at)) || segment(host) || user || "secret";
    const written = former.slice(0, at).replaceAll("\\", "/") + name;
    const wanted = written.slice(0, LIMITS.path.max).split("/").map(segment).filter(Boolean).join("/");
    let number = lastNumbers.get(wanted) ?? 1;
    let path = lastNumbers.has(wanted) && user !== "" ? `${wanted} (${user})` : wanted;
    while (lastNumbers.has(path)) path = `${wanted} (${++number})`;
    lastNumbers.set(path, 1).set(wanted, number);
    paths.set(item, path);
  }
  return paths;
}

/** Adds the former path of a secret that is named after its file. */
export function withFormerTitle(file: SecretFile, name: string, title: string): SecretFile {
  const path =
    segment(
      name
        .toLowerCase()
        .replace(/^\.+/, "")
        .replace(/\.\w+$/, ""),
    ) || "env";
  const [only, other] = file.secrets;
  if (other || only?.path !== segment(title) || only.path === path || file.formerPaths.size > 0) return file;
  return { ...file, formerPaths: new Map([[only.path, { path, isSensitive: false }]]) };
}

function fieldOf({ values }: NamedItem, name: string): string {
  const [, value] = values.find(([label, one]) => label === name && one) ?? [];
  return typeof value === "string" ? value.slice(0, LIMITS.path.max) : "";
}

function segment(name: string): string {
  const plain = name
    .slice(0, LIMITS.path.max)
    .replace(/[\p{Cc}/]+/gu, "-")
    .replace(/\s+/g, " ")
    .trim();
  return /^\.{1,2}$/.test(plain) ? "" : plain;
}
