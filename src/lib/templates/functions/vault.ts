// Functions that read from Vault. An unanswered dependency is recorded, and empty until the next rendering.
import { FunctionError } from "../function-error.ts";
import { toBytes } from "../text/byte-text.ts";
import { trimSpace } from "../text/letters.ts";
import { quote } from "../text/quoted.ts";
import { copyOf } from "../values/copy.ts";
import { ANY, anyDict, Dict, List, Struct, textList, type Value } from "../values/value.ts";
import { cleanPath, readDependency, type VaultAnswer, type VaultDependency } from "../vault/dependency.ts";
import { certificateValue, secretValue } from "../vault/secret-value.ts";
import { define, defineOpen, type Functions } from "./define.ts";

export type FindAnswer = (dependency: VaultDependency) => VaultAnswer | undefined;

/** @param findAnswer records the dependency and returns its answer, if there is one */
export function vaultFunctions(findAnswer: FindAnswer): Functions {
  return {
    secret: defineOpen([], "string", (path, ...data) => {
      if (path === undefined) return null;
      const dependency: VaultDependency =
        data.length === 0
          ? readDependency(path)
          : { kind: "write", path: cleanPath(path, "write"), data: pairsOf(data) };
      return secretOf(findAnswer(dependency));
    }),
    secrets: define(["string"], (path) => {
      const answer = path === "" ? undefined : findAnswer({ kind: "list", path: cleanPath(path, "list") });
      const names = answer?.kind === "names" ? answer.names.map(toBytes) : [];
      return names.length === 0 ? new List("string", [], true) : textList(names);
    }),
    pkiCert: defineOpen([], "string", (path, ...data) => {
      if (path === undefined) return null;
      const answer = findAnswer({
        kind: "certificate",
        path: readDependency(path).path,
        data: pairsOf(data),
      });
      return answer?.kind === "certificate" ? certificateValue(answer) : null;
    }),
    // Not in consul-template.
    secretFolder: define(["string"], (path) => folderOf(path, findAnswer)),
  };
}

function pairsOf(arguments_: readonly string[]): Record<string, string> {
  const pairs = arguments_
    .filter((text) => text !== "")
    .map((text) => {
      const at = text.indexOf("=");
      if (at < 0) throw new FunctionError(`not k=v pair ${quote(text)}`);
      return [text.slice(0, at), text.slice(at + 1)].map((part) =>
        Buffer.from(trimSpace(part), "latin1").toString(),
      );
    });
  return Object.fromEntries(pairs) as Record<string, string>;
}

function secretOf(answer: VaultAnswer | undefined): Value {
  if (answer?.kind !== "secret") return null;
  const { secret } = answer;
  if (secret === undefined) return new Struct("dependency.Secret", {}, { isPointer: true, isNil: true });
  return secretValue(secret);
}

/** The fields of all secrets in a folder by name, without its subfolders. */
function folderOf(path: string, findAnswer: FindAnswer): Dict {
  const folder = anyDict();
  const list = findAnswer({ kind: "list", path: cleanPath(path, "list") });
  if (list?.kind !== "names") return folder;
  for (const name of list.names) {
    if (name.endsWith("/")) continue;
    // Secrets whose newest version is deleted are still listed.
    const answer = findAnswer({ kind: "read", path: `${list.folder}${name}`, query: "", mayBeAbsent: true });
    const fields = answer?.kind === "secret" ? fieldsOf(answer) : undefined;
    if (fields) folder.entries.set(toBytes(name), fields);
  }
  return folder;
}

function fieldsOf({ secret, isKv2 }: VaultAnswer & { kind: "secret" }): Value {
  const fields = isKv2 ? secret?.data?.entries.get("data") : secret?.data;
  return fields instanceof Dict && fields.valueType === ANY ? copyOf(fields) : undefined;
}
