// The entities and logins whose permissions can be checked, with the corresponding parameters of
// `sys/capabilities`.
import { HELD } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { dataAt, namesAt, unless } from "../../api/read.ts";
import { dataIfAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import { knownMounts, loadMounts, mounts } from "../../state/mounts.ts";
import { descriptionOf } from "../../texts/catalog.ts";
import { fill, t } from "../../texts/texts.ts";
import {
  type Alias,
  aliasText,
  ambiguousError,
  findIdentity,
  type Identity,
  identitiesWith,
  identityOf,
  isSameAlias,
  listIdentities,
} from "../identity/names.ts";
import { RULES } from "./who-may.tsx";

export type SubjectKind = "self" | "policies" | "entity" | "role" | "token" | "accessor";

interface Subject {
  readonly path: "capabilities" | "capabilities-self" | "capabilities-accessor";
  /** One set for each login: a token never combines the policies of several. */
  readonly logins: readonly JsonObject[];
  /** The name of each login, if an entity has several. */
  readonly names?: readonly string[];
  /** Logins whose policies depend on the next login, such as those from groups of a directory. */
  readonly unknown?: readonly string[];
  /** The entity is unknown, so its policies and those of its groups are not checked. */
  readonly omitsEntity?: boolean;
}

export async function subjectOf(kind: SubjectKind, name: string): Promise<Subject> {
  if (kind === "self") return { path: "capabilities-self", logins: [{}] };
  if (kind === "accessor") return { path: "capabilities-accessor", logins: [{ accessor: name }] };
  if (kind === "token") return { path: "capabilities", logins: [{ token: name }] };
  if (kind === "policies") {
    return { path: "capabilities", logins: [{ policies: name.split(/[\s,]+/).filter(Boolean) }] };
  }
  if (kind === "role") return subjectOfRole(name);
  const data = await unless([404], dataAt(`identity/entity/name/${name}`));
  if (data) return subjectOfEntity(identityOf(textOf(data.id), data));
  const entities = await listIdentities("entity");
  const login = await withAuthMethod(name, entities);
  const entity = findIdentity(entities, login);
  if (entity) return subjectOfEntity(entity);
  // Templated rules and directory groups take effect at the first login.
  return { path: "capabilities", logins: loginWith(await policiesOfUser(login)), unknown: [login] };
}

/** `sys/capabilities` rejects an empty list of policies, which allows nothing. */
function loginWith(policies: readonly string[]): JsonObject[] {
  return policies.length > 0 ? [{ policies }] : [];
}

/** Completes "ann" to "ann @ userpass". @throws Error if several auth methods have this user name */
async function withAuthMethod(name: string, entities: readonly Identity[]): Promise<string> {
  const logins = (await subjectNames("entity", entities)).filter((one) => one.startsWith(`${name} @ `));
  if (logins.length > 1) throw ambiguousError(logins);
  return logins[0] ?? name;
}

/** Users of an auth method that have no entity before their first login, as "ann @ userpass". */
async function usersWithoutEntity(): Promise<readonly { readonly text: string; readonly path: string }[]> {
  // The auth method may be new as well.
  await loadMounts();
  const found = await Promise.all(
    (mounts.value ?? []).map(async ({ kind, path, type }) => {
      const folder = kind === "auth" ? usersFolderOf(type) : undefined;
      if (folder === undefined) return [];
      const names = await knownAt(path + folder);
      return names.map((name) => ({
        text: aliasText({ name, mountPath: path }),
        path: `${path}${folder}/${name}`,
      }));
    }),
  );
  return found.flat();
}

async function policiesOfUser(name: string): Promise<readonly string[]> {
  const user = (await usersWithoutEntity()).find(({ text }) => text === name);
  if (!user) throw new Error(fill(t.nobodyKnown, { name }));
  const { path = "", type = "" } = mountAt(user.path) ?? {};
  return policiesIn(await roleAt(user.path), await sharedSettings(path, type));
}

/** Adds the policies of a login to those of the entity. */
async function subjectOfEntity({ id, aliases }: Identity): Promise<Subject> {
  if ((await dataAt(`identity/entity/id/${id}`)).disabled) throw new Error(t.entityIsDisabled);
  const known = await loginsOf(id, aliases);
  if (known) return known;
  const given = await Promise.all(
    aliases.map(async (alias) => {
      const user = userPathOf(alias);
      const own = user ? await roleAt(user).catch(() => undefined) : undefined;
      return { alias, own, shared: await sharedSettings(alias.mountPath, alias.mountType) };
    }),
  );
  // Groups and teams of the auth method are known only at login.
  const unknown = given
    .filter(
      (one) =>
        !one.own ||
        !one.shared ||
        mountAt(one.alias.mountPath)?.isPlugin ||
        foldersOf(one.alias.mountType).length > 1,
    )
    .map(({ alias }) => aliasText(alias));
  const logins = (given.length > 0 ? given : [undefined]).map((one) => ({
    entity_id: id,
    policies: policiesIn(one?.own, one?.shared),
  }));
  return { path: "capabilities", logins, unknown, names: aliases.length > 1 ? aliases.map(aliasText) : [] };
}

/** The server's account of these logins. `undefined`: it needs permissions that the check itself does not. */
async function loginsOf(id: string, aliases: readonly Alias[]): Promise<Subject | undefined> {
  const call = { method: "GET", path: RULES, query: { entity_id: id }, isQuiet: true } as const;
  const response = await unless([403, 404, HELD], sendIfAllowed(call));
  const logins = listOf(response?.data.logins)
    .map(objectOf)
    .flatMap((login) => {
      const alias = aliases.find(
        ({ mountPath, name }) => mountPath === login.mount_path && name === login.name,
      );
      return alias
        ? [{ name: aliasText(alias), policies: textsOf(login.policies), isComplete: login.is_complete }]
        : [];
    });
  if (!response || aliases.length === 0) return undefined;
  if (!aliases.every((alias) => logins.some(({ name }) => name === aliasText(alias)))) return undefined;
  return {
    path: "capabilities",
    logins: logins.map(({ policies }) => ({ entity_id: id, policies })),
    unknown: [...new Set(logins.filter(({ isComplete }) => !isComplete).map(({ name }) => name))],
    names: aliases.length > 1 ? logins.map(({ name }) => name) : [],
  };
}

async function subjectOfRole(path: string): Promise<Subject> {
  const data = await roleAt(path);
  if (data.allowed_policies) return subjectOfTokenRole(path, data);
  for (const entity of await listIdentities("entity").catch(() => [])) {
    const alias = entity.aliases.find((one) => isSameAlias(userPathOf(one), path));
    if (alias) return subjectOfEntity({ ...entity, aliases: [alias] });
  }
  await loadMounts();
  const { path: mount = "", type = "", isPlugin } = mountAt(path) ?? {};
  const shared = await sharedSettings(mount, type);
  // CEL roles, role tags and plugins decide policies at login, and a user's combine with those of groups.
  const isComputed = !(data.token_policies || data.policies) || data.role_tag || isPlugin || !type;
  const unknown = !shared || isComputed || (usersFolderOf(type) && foldersOf(type).length > 1) ? [path] : [];
  return { path: "capabilities", logins: loginWith(policiesIn(data, shared)), unknown, omitsEntity: true };
}

function mountAt(path: string) {
  return mounts.value?.find((one) => path.startsWith(one.path));
}

/** The token settings that an auth method has for all its users; `undefined` if they cannot be read. */
async function sharedSettings(mount: string, type: string): Promise<JsonObject | undefined> {
  if (type === "userpass" || !usersFolderOf(type)) return {};
  return dataIfAllowed(`${mount}config`).catch(() => undefined);
}

function subjectOfTokenRole(path: string, data: JsonObject): Subject {
  // A token role's tokens can have any subset of its policies, so one policy's deny rule does not bind them.
  const allowed = textsOf(data.allowed_policies);
  const mayHave = (name: string): boolean =>
    !textsOf(data.disallowed_policies).includes(name) &&
    !textsOf(data.disallowed_policies_glob).some((glob) => matchesAtEnds(glob, name));
  const names = [...allowed, ...policiesIn(data)].filter(mayHave);
  const isOpen = allowed.length === 0 || textsOf(data.allowed_policies_glob).length > 0;
  return {
    path: "capabilities",
    logins: names.map((name) => ({ policies: [name] })),
    unknown: isOpen ? [path] : [],
    omitsEntity: true,
  };
}

function matchesAtEnds(glob: string, name: string): boolean {
  const text = glob.replace(/^\*|\*$/g, "");
  return `\0${name}\0`.includes((glob.startsWith("*") ? "" : "\0") + text + (glob.endsWith("*") ? "" : "\0"));
}

async function roleAt(path: string): Promise<JsonObject> {
  const data = await unless([404], dataAt(path));
  if (!data) throw new Error(fill(t.nobodyNamed, { name: path }));
  return data;
}

/** The token policies of a role or user. */
function policiesIn(data: JsonObject = {}, shared: JsonObject = {}): readonly string[] {
  const ofGithub = textOf(data.value).split(",").filter(Boolean);
  const named = [data.token_policies, data.policies, ofGithub, shared.token_policies].flatMap(textsOf);
  const omitsDefault = data.token_no_default_policy || shared.token_no_default_policy;
  return [...new Set([...named, ...(omitsDefault ? [] : ["default"])])];
}

/** Folders of an auth method that assign policies. */
function foldersOf(type: string): readonly string[] {
  return type === "token"
    ? ["roles"]
    : (descriptionOf(type, "auth")?.lists ?? []).map(({ folder }) => folder);
}

/** `users`, or `map/users` for GitHub; `undefined` if the method has no per-user policies. */
function usersFolderOf(type: string): string | undefined {
  return foldersOf(type).find((folder) => /(^|\/)users$/.test(folder));
}

function userPathOf({ mountPath, mountType, name }: Alias): string | undefined {
  const folder = usersFolderOf(mountType);
  return folder && `${mountPath}${folder}/${name}`;
}

/** Suggestions. Names that may not be listed can still be typed. */
export async function subjectNames(
  kind: SubjectKind,
  entities?: readonly Identity[],
): Promise<readonly string[]> {
  if (kind === "policies") return knownAt("sys/policies/acl");
  if (kind === "entity") {
    const all = entities ?? (await identitiesWith("entity", []).catch(() => []));
    const logins = (await usersWithoutEntity()).map(({ text }) => text);
    return [
      ...new Set([...all.flatMap(({ name, aliases }) => [name, ...aliases.map(aliasText)]), ...logins]),
    ];
  }
  if (kind !== "role") return [];
  const folders = (await knownMounts()).flatMap(({ kind: of, path, type }) =>
    of === "auth" ? foldersOf(type).map((folder) => path + folder) : [],
  );
  const found = await Promise.all(
    folders.map(async (folder) => (await knownAt(folder)).map((name) => `${folder}/${name}`)),
  );
  return found.flat();
}

/** Names that may not be listed are left out. */
async function knownAt(path: string): Promise<readonly string[]> {
  return namesAt(path).catch(() => []);
}
