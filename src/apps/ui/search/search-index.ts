// The search index: names, descriptions and custom metadata of everything that the session may read, but
// never values.

import type { ListDescription } from "#sdk/logical/description.ts";
import { ApiError, send } from "../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../api/json.ts";
import { fetchList, fetchPage } from "../api/read.ts";
import { pathsOf } from "../screens/api/description.ts";
import { overwritesUnread } from "../screens/api/destructive.ts";
import { itemOf } from "../screens/api/match.ts";
import type { ApiPath } from "../screens/api/open-api.ts";
import { fitsInPath } from "../screens/identity/names.ts";
import { aboutMount } from "../screens/mounts/about.ts";
import { isKv } from "../screens/secrets/kv.ts";
import { isAllowed } from "../state/capabilities.ts";
import { loadMountsInBackground, type Mount, mounts } from "../state/mounts.ts";
import { secretsInPolicies } from "../state/names-from-policies.ts";
import { Store } from "../state/store.ts";
import { labelOf } from "../texts/api-name.tsx";
import { descriptionOf } from "../texts/catalog.ts";
import { t } from "../texts/texts.ts";
import type { ItemKind, NameGroup } from "./find.ts";

export interface SearchIndex {
  readonly groups: readonly NameGroup[];
  /** Mounts whose names are still loading. */
  readonly reading: readonly string[];
  /** Secrets whose metadata is loaded, while that of others is still loading. */
  readonly described: number | undefined;
  /** Mounts that could not be loaded completely. */
  readonly missed: readonly string[];
}

const NOTHING: SearchIndex = { groups: [], reading: [], described: undefined, missed: [] };

export const searchIndex = new Store<SearchIndex>(NOTHING);

const FRESH_MS = 30_000;
/** The search is repeated when more data is loaded: the larger the index, the less often. */
const SHOW_MS = 50;
const SHOW_MS_A_GROUP = 0.05;
/** Lists that take long to load are reloaded less often. */
const MS_A_NAME = 5;

/** Per list, since logins can create millions of entities. The filter on the list's screen finds the rest. */
const MAX_LISTED = 5000;
const CERTIFICATES_A_PAGE = 1000;
const MAX_CERTIFICATES = 10_000;

let isInProgress = false;
let staleAtMs = 0;

/** Called when the user starts a search. The previous index is used until the new one is loaded. */
export async function updateIndex(): Promise<void> {
  if (isInProgress || performance.now() < staleAtMs) return;
  isInProgress = true;
  const update = new IndexUpdate();
  try {
    await update.run();
  } finally {
    isInProgress = false;
    const count = searchIndex.value.groups.reduce((sum, { names }) => sum + names.length, 0);
    staleAtMs = performance.now() + FRESH_MS + count * MS_A_NAME;
  }
}

class IndexUpdate {
  readonly #groups: NameGroup[] = [];
  readonly #reading = new Set<string>();
  readonly #missed = new Set<string>();
  #described: number | undefined = 0;
  #showing: ReturnType<typeof setTimeout> | undefined;
  /** Additional searchable text, by mount and name. */
  readonly #words = new Map<string, Map<string, string>>();
  /** Without a previous index, partial results are shown. */
  readonly #isFirst = searchIndex.value.groups.length === 0;

  async run(): Promise<void> {
    const secrets = this.#secrets();
    await loadMountsInBackground();
    const all = mounts.value ?? [];
    this.#add(mountGroup(all, "secret"), mountGroup(all, "auth"));
    await Promise.all([
      this.#list("policy", "sys/policies/acl", "policies/"),
      this.#list("entity", "identity/entity/name", "access/identity/entity/name/"),
      this.#list("group", "identity/group/name", "access/identity/group/name/"),
      this.#settings({ path: "sys/", type: "system" }, "cluster/"),
      this.#settings({ path: "identity/", type: "identity" }, "access/"),
      this.#settings({ path: "auth/token/", type: "token" }, "tools/api/"),
      secrets.then(() => this.#namedByPolicies(all)),
    ]);
    await this.#lists(all);
    for (const mount of all.filter((one) => listsOf(one).length > 0)) {
      await this.#settings(mount, areaOf(mount), listsOf(mount));
      if (mount.type === "pki") await this.#certificates(mount.path);
    }
    this.#described = undefined;
    this.#show();
  }

  #add(...groups: readonly NameGroup[]): void {
    this.#groups.push(...groups);
    if (!this.#isFirst) return;
    const ms = SHOW_MS + this.#groups.length * SHOW_MS_A_GROUP;
    this.#showing ??= setTimeout(() => this.#show(), ms);
  }

  #show(): void {
    clearTimeout(this.#showing);
    this.#showing = undefined;
    searchIndex.set({
      groups: [...this.#groups],
      reading: [...this.#reading],
      described: this.#described,
      missed: [...this.#missed],
    });
  }

  async #list(kind: ItemKind, path: string, to: string, base = ""): Promise<void> {
    if (!(await isAllowed(path, ["list"]))) return;
    // Each page of identities by name reads them all.
    const byId = `identity/${kind}/id`;
    const source = (kind === "entity" || kind === "group") && (await isAllowed(byId, ["list"])) ? byId : path;
    await ignoringRejections(async () => {
      const names: string[] = [];
      let after: string | undefined = "";
      while (after !== undefined && names.length < MAX_LISTED) {
        const { items, next } = await fetchPage({ method: "LIST", path: source, isBackground: true }, after);
        for (const { key, info } of items) names.push(source === byId ? textOf(info.name) : key);
        after = next;
      }
      if (after !== undefined) this.#missed.add(path);
      // The list screen links such a name by its ID.
      const toOf = (name: string): string => (kind === "part" || fitsInPath(name) ? to + name : to);
      this.#add({ kind, base, names, toOf });
    });
  }

  /** Roles, users and keys with their lists. Generated objects have IDs instead of names. */
  async #lists(all: readonly Mount[]): Promise<void> {
    const lists = all.flatMap((mount) =>
      listsOf(mount).map(({ folder, newText }) => {
        const path = mount.path + folder;
        return { path, isGenerated: newText === undefined, to: `${areaOf(mount)}${path}/` };
      }),
    );
    const mayList = await Promise.all(lists.map(({ path }) => isAllowed(path, ["list"])));
    const open = lists.filter((_, at) => mayList[at]);
    // One after another: names and the visible screen have priority.
    for (const { path, to, isGenerated } of open)
      if (!isGenerated) await this.#list("part", path, to, `${path}/`);
  }

  /** A mount's settings and lists, which are also found by the fields of their forms. */
  async #settings(
    { path: base, type }: Pick<Mount, "path" | "type">,
    area: string,
    lists: readonly ListDescription[] = [],
  ): Promise<void> {
    await ignoringRejections(async () => {
      const paths = await pathsOf(base);
      const all = paths.flatMap((one) => {
        const { list } = one;
        // Where names can contain slashes, as for LDAP roles, the item's path also lists the folder.
        const tree = lists.find(({ folder }) => list !== undefined && one.template === `${folder}/{name}`);
        const template = tree?.folder ?? one.template;
        const right = rightFor({ ...one, template });
        if (!right) return [];
        const path = template.replace(/\/$/, "");
        const summary = lists.find(({ folder }) => folder === path)?.title ?? one.summary;
        const isList = list !== undefined;
        // A PKI role's page also has the form that issues certificates.
        const issuing = paths.filter((other) => path === "roles" && other.template === "issue/{role}");
        const item = (isList && itemOf(paths, path)) || one;
        // A transit key is changed at its `config` path.
        const forms = [
          item,
          ...issuing,
          ...paths.filter((other) => other.template === `${item.template}/config`),
        ];
        const terms = forms.map((form) => termsOf(form, type)).join("");
        return [
          {
            path,
            name: isList ? `${path}/` : path,
            right,
            summary,
            terms,
          } as const,
        ];
      });
      const isOpen = await Promise.all(all.map(({ path, right }) => isAllowed(base + path, [right])));
      const open = all.filter((_, at) => isOpen[at]);
      const more = new Map(open.map(({ name, summary }) => [name, summary]));
      const terms = new Map(open.map(({ name, terms }) => [name, terms]));
      this.#add({
        kind: "part",
        base,
        names: [...more.keys()],
        more,
        terms,
        toOf: (name) => area + base + name,
      });
    });
  }

  /** By common name. A name leads to the certificate that expires last. */
  async #certificates(mount: string): Promise<void> {
    const path = `${mount}certs/detailed`;
    if (!(await isAllowed(path, ["list"]))) return;
    const newest = new Map<string, { serial: string; expires: string }>();
    await ignoringRejections(async () => {
      for (let count = 0, after = ""; count < MAX_CERTIFICATES; count += CERTIFICATES_A_PAGE) {
        const query = { limit: String(CERTIFICATES_A_PAGE), ...(after && { after }) };
        const { keys, key_info } = await fetchList({ method: "LIST", path, query, isBackground: true });
        for (const [serial, info] of Object.entries(objectOf(key_info))) {
          const [name, expires] = [textOf(objectOf(info).common_name), textOf(objectOf(info).not_after)];
          if (name !== "" && expires > (newest.get(name)?.expires ?? ""))
            newest.set(name, { serial, expires });
        }
        if (textsOf(keys).length < CERTIFICATES_A_PAGE) return;
        after = textsOf(keys).at(-1) ?? "";
      }
      this.#missed.add(path);
    });
    const more = new Map([...newest.keys()].map((name) => [name, `${t.certificateFile} · ${mount}`]));
    const toOf = (name: string): string => `secrets/${mount}cert/${newest.get(name)?.serial}`;
    this.#add({ kind: "part", base: "", names: [...newest.keys()], more, toOf });
  }

  /** Loads all mounts. Small ones are loaded with metadata; of large ones, the names are loaded first. */
  async #secrets(): Promise<void> {
    this.#reading.add(t.secrets);
    const miss = (): unknown => this.#missed.add(t.secrets);
    await ignoringRejections(async () => {
      const rest = await this.#readSecrets("", {});
      for (let after = rest; after !== "";) after = await this.#readSecrets(after, { names_only: "true" });
      this.#reading.clear();
      for (let after = rest; after !== "";) after = await this.#readSecrets(after, {}, true);
    }, miss);
    this.#reading.clear();
    this.#add();
  }

  /**
   * @param areKnown whether the names are already loaded. @returns the start of the next page; empty after
   * the last one
   */
  async #readSecrets(
    after: string,
    how: Readonly<Record<string, string>>,
    areKnown = false,
  ): Promise<string> {
    const query = { ...how, ...(after !== "" && { after }) };
    const { data } = await send({
      method: "GET",
      path: "sys/internal/ui/secrets",
      query,
      isBackground: true,
    });
    for (const [base, found] of Object.entries(objectOf(data.mounts))) {
      const { keys, custom_metadata } = objectOf(found);
      const names = textsOf(keys);
      const more = this.#words.get(base) ?? new Map<string, string>();
      this.#words.set(base, more);
      for (const [name, words] of Object.entries(objectOf(custom_metadata)))
        more.set(name, wordsOf(objectOf(words)));
      if (how.names_only === undefined) this.#described = (this.#described ?? 0) + names.length;
      const toOf = (name: string): string => `secrets/${base}${name}`;
      if (!areKnown) this.#groups.push({ kind: "secret", base, names, more, toOf });
    }
    this.#add();
    return textOf(data.next);
  }

  /** Secrets in folders that may not be listed, from the policies. */
  async #namedByPolicies(all: readonly Mount[]): Promise<void> {
    await ignoringRejections(async () => {
      for (const mount of all.filter(isKv)) {
        const { path: base } = mount;
        const listed = this.#groups.filter((group) => group.kind === "secret" && group.base === base);
        const folders = new Set(listed.flatMap(({ names }) => names.map(folderOf)));
        const named = await secretsInPolicies(mount);
        const names = named.filter((name) => !folders.has(folderOf(name)));
        if (names.length > 0)
          this.#add({ kind: "secret", base, names, toOf: (name) => `secrets/${base}${name}` });
      }
    });
  }
}

/** The capability that opens a list or a settings page; `undefined` for other paths. */
function rightFor(path: ApiPath): "list" | "read" | "write" | undefined {
  if (path.template.includes("{")) return undefined;
  if (path.list !== undefined) return "list";
  if (overwritesUnread(path)) return "write";
  return path.read && path.write ? "read" : undefined;
}

/** The labels and API names of a form's fields, and the singular of its path. */
function termsOf(path: ApiPath, type: string): string {
  const names = path.fields.flatMap(({ name }) => [name, labelOf({ name, type })]);
  return ` ${[path.template.replace("ies/", "y "), ...names].join(" ")}`.toLowerCase();
}

function folderOf(name: string): string {
  return name.slice(0, name.lastIndexOf("/") + 1);
}

/**
 * Ignores folders that may not be listed.
 *
 * @param miss called if the server did not respond
 */
async function ignoringRejections(read: () => Promise<void>, miss?: () => unknown): Promise<void> {
  try {
    await read();
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 0 || error.status >= 500) miss?.();
  }
}

function listsOf({ type, kind }: Mount): readonly ListDescription[] {
  return descriptionOf(type, kind)?.lists ?? [];
}

function areaOf({ kind }: Mount): string {
  return kind === "auth" ? "access/" : "secrets/";
}

/** The labels and API names in "Settings of this mount". */
function tuningTerms({ kind, version }: Mount): string {
  const terms = [t.defaultTtl, t.maxTtl, "default_lease_ttl max_lease_ttl"];
  if (kind === "auth") terms.push(t.listed, "listing_visibility");
  if (version === 2)
    terms.push(t.maxVersions, t.deleteAfter, t.casRequired, "max_versions delete_version_after cas_required");
  return terms.join(" ").toLowerCase();
}

function mountGroup(all: readonly Mount[], kind: Mount["kind"]): NameGroup {
  const above = kind === "auth" ? "auth/" : "";
  const shown = all.filter((mount) => mount.kind === kind && !/^(system|identity)$/.test(mount.type));
  return {
    kind: kind === "auth" ? "method" : "engine",
    base: "",
    names: shown.map(({ path }) => path.slice(above.length)),
    more: new Map(
      shown.map((mount) => [mount.path.slice(above.length), `${mount.type} ${aboutMount(mount)}`]),
    ),
    terms: new Map(shown.map((mount) => [mount.path.slice(above.length), tuningTerms(mount)])),
    toOf: (name) => (kind === "auth" ? `access/auth/${name}` : `secrets/${name}`),
  };
}

function wordsOf(words: JsonObject): string {
  return Object.entries(words)
    .map(([name, value]) => `${name}: ${textOf(value)}`)
    .join("; ");
}
