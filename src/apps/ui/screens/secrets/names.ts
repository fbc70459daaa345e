// Lists the names in a folder page by page, and all names below a folder.
import { commandLine } from "#lib/base/shell-word.ts";
import { HELD } from "../../api/client.ts";
import { type JsonObject, textsOf } from "../../api/json.ts";
import { fetchList, hasStatus, unless } from "../../api/read.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import type { Mount } from "../../state/mounts.ts";
import type { PartOfList } from "../../state/use-pages.ts";

/** Can be read and rendered without a noticeable delay. */
const PAGE = 5000;

interface PageAsked {
  /** The last name of the previous page. */
  readonly after?: string;
  readonly isBackground?: boolean | undefined;
  readonly signal?: AbortSignal;
}

export async function listPage(
  mount: Mount,
  folder: string,
  asked: PageAsked = {},
): Promise<PartOfList<string>> {
  const { after = "", isBackground, signal } = asked;
  const command = commandLine("vault kv list", {}, mount.path + folder);
  // An empty folder returns the same response as a missing one.
  const data = await fetchList(
    {
      method: "LIST",
      path: `${mount.path}${mount.version === 2 ? "metadata/" : ""}${folder}`,
      query: { limit: String(PAGE), ...(after !== "" && { after }) },
      isBackground,
      signal,
      ...(mount.type === "kv" && { command }),
    },
    sendIfAllowed,
  );
  const items = textsOf(data.keys);
  // During an upgrade, a version 1 mount may return all names each time.
  if (items.at(-1) === after) return { items: [], next: undefined };
  return { items, next: items.length >= PAGE ? items.at(-1) : undefined };
}

const CONCURRENT_REQUESTS = 6;

/** Names per response: few requests, yet none large enough to block the server. */
const SCANNED = 20_000;

interface Scan {
  readonly path: string;
  /** The maximum of names in a response. */
  readonly limit: number;
}

/** The first response is small, so that something is shown quickly. */
const FIRST_PART = 1 / 20;

/** The pages of a scan. The next one is requested while the current one is processed. */
async function* scanned({ limit, path }: Scan): AsyncGenerator<JsonObject> {
  let size = limit * FIRST_PART;
  let coming = scanPart(path, size);
  for (let data = await coming; data; data = await coming) {
    const names = textsOf(data.keys);
    const isLast = names.length !== size;
    size = Math.min(limit, 4 * size);
    coming = isLast ? Promise.resolve(undefined) : scanPart(path, size, names.at(-1));
    // The error is thrown where the promise is awaited.
    coming.catch(() => {});
    yield data;
  }
}

/** @returns `undefined` after the last page */
async function scanPart(path: string, size: number, after?: string): Promise<JsonObject | undefined> {
  const query = { limit: String(size), ...(after !== undefined && { after }) };
  const asked = sendIfAllowed({ method: "SCAN", path, query });
  return (await unless(after === undefined ? [] : [404], asked))?.data;
}

/** All names below a folder. Folders without permission to scan are listed one by one. */
async function walkNames(
  mount: Mount,
  from: string,
  take: (names: readonly string[]) => void,
  denied: string[] | undefined,
): Promise<void> {
  let mayScan = true;
  const scan = async (folder: string): Promise<boolean> => {
    try {
      const responses =
        mount.version === 2
          ? scanned({ path: `${mount.path}metadata/${folder}`, limit: SCANNED })
          : [(await sendIfAllowed({ method: "SCAN", path: mount.path + folder })).data];
      const pages: (readonly string[])[] = [];
      for await (const { keys } of responses) pages.push(textsOf(keys));
      // If a later page fails, the folder is listed from the start.
      take(pages.flat().map((name) => folder + name));
      return true;
    } catch (error) {
      if (hasStatus(error, 403, HELD)) mayScan = false;
      else if (!hasStatus(error, 400, 404)) throw error;
      return false;
    }
  };
  const list = async (folder: string): Promise<readonly string[]> => {
    if (mayScan && (await scan(folder))) return [];
    const below: string[] = [];
    for (let after: string | undefined = ""; after !== undefined;) {
      const { items, next }: PartOfList<string> = await listPage(mount, folder, { after });
      const names = items.map((name) => folder + name);
      below.push(...names.filter((name) => name.endsWith("/")));
      take(names.filter((name) => !name.endsWith("/")));
      after = next;
    }
    return below;
  };
  const listOrSkip = (folder: string): Promise<readonly string[]> =>
    list(folder).catch((error: unknown) => {
      if (!denied || !hasStatus(error, 403)) throw error;
      denied.push(folder);
      return [];
    });
  const folders = [from];
  while (folders.length > 0) {
    const below = await Promise.all(folders.splice(0, CONCURRENT_REQUESTS).map(listOrSkip));
    folders.push(...below.flat());
  }
}

/** @param denied collects the folders that may not be listed. Without it, they cause an error. */
export async function listAll(mount: Mount, folder: string, denied?: string[]): Promise<readonly string[]> {
  const all: (readonly string[])[] = [];
  await walkNames(mount, folder, (names) => all.push(names), denied);
  return all.flat();
}
