// Reads an unpacked Apollo portal export: `OWNER/APP/ENVIRONMENT/APP+CLUSTER+NAMESPACE.properties` with the
// items as JSON, and a top-level file for each namespace of an application.
import { readdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { readProperties } from "#lib/base/properties.ts";
import { CliError } from "../../cli-error.ts";

export interface ExportedNamespace {
  readonly application: string;
  readonly cluster: string;
  readonly namespace: string;
  readonly isPublic: boolean;
  readonly items: Readonly<Record<string, string>>;
  readonly comments: Readonly<Record<string, string>>;
}

interface ExportedItem {
  readonly key?: string;
  readonly value?: string;
  readonly comment?: string;
}

const ABOUT = ".appnamespace.metadata";

/** @param environment such as `PROD`; needed if there are several. Public namespaces come first. */
export async function readApolloExport(
  folder: string,
  environment = "",
): Promise<readonly ExportedNamespace[]> {
  const names = await readdir(folder, { recursive: true });
  const publicNames = new Set<string>();
  for (const name of names.filter((one) => one.endsWith(ABOUT))) {
    const path = join(folder, name);
    const { isPublic, appId, name: namespace } = jsonOf(await readFile(path, "utf8"), path);
    if (isPublic === true) publicNames.add(`${appId}+${namespace}`);
  }
  const files = names.filter((name) => basename(name).split("+").length === 3);
  const environments = [...new Set(files.map((name) => basename(dirname(name))))].sort();
  const isWanted = (name: string) => environment === "" || basename(dirname(name)) === environment;
  if (files.length === 0) throw new CliError(`${folder} contains no unpacked Apollo export`);
  if (environment === "" && environments.length > 1) {
    throw new CliError(`The export has several environments: choose one with -env=${environments.join("|")}`);
  }
  const read = files.filter(isWanted).map(async (name) => {
    const [application = "", cluster = "", file = ""] = basename(name).split("+");
    const namespace = file.replace(/\.properties$/, "");
    const isPublic = publicNames.has(`${application}+${namespace}`);
    return { application, cluster, namespace, isPublic, ...(await readItems(join(folder, name))) };
  });
  return (await Promise.all(read)).sort((a, b) => Number(b.isPublic) - Number(a.isPublic));
}

/** Earlier versions of Apollo export properties. */
async function readItems(path: string): Promise<Pick<ExportedNamespace, "items" | "comments">> {
  const text = await readFile(path, "utf8");
  const list: readonly ExportedItem[] = text.trimStart().startsWith("[")
    ? jsonOf(text, path)
    : readProperties(text);
  const items = list.filter(({ key = "" }) => key !== "");
  return {
    items: Object.fromEntries(items.map(({ key = "", value = "" }) => [key, value])),
    comments: Object.fromEntries(items.flatMap(({ key = "", comment }) => (comment ? [[key, comment]] : []))),
  };
}

/** Omits the parser's error, which quotes the input. */
function jsonOf(text: string, path: string) {
  try {
    return JSON.parse(text);
  } catch {
    throw new CliError(`${path} contains no valid JSON`);
  }
}
