// Sets up applications that use this server as OpenID Connect provider.
import { send } from "../../api/client.ts";
import { isSame, type JsonObject, objectOf, textsOf } from "../../api/json.ts";
import { dataAt, namesAt, unless } from "../../api/read.ts";
import { exists } from "../../parts/safe-write.ts";
import { fill, t } from "../../texts/texts.ts";
import { identitiesWith, infoOf, type Kind, lookUpIdentity } from "./names.ts";

export const OIDC = "identity/oidc/";
/** The built-in assignment. */
export const EVERYBODY = "allow_all";
const PROFILE = "profile";
const ASSIGNMENT = `${OIDC}assignment/`;
/** As most applications expect them. */
const CLAIMS = `{
  "name": {{identity.entity.name}},
  "email": {{identity.entity.metadata.email}},
  "groups": {{identity.entity.groups.names}}
}`;

export interface Wanted {
  readonly name: string;
  readonly redirectUris: readonly string[];
  /** IDs. If this and `people` are empty, all users may log in. */
  readonly groups: readonly string[];
  readonly people: readonly string[];
  readonly key: string;
  /** Whether it runs in a browser or on a phone, and cannot keep a secret. */
  readonly isPublic: boolean;
  /** Whether it may read names, e-mail addresses and groups. */
  readonly readsProfile: boolean;
}

export async function createApplication(wanted: Wanted): Promise<void> {
  const { name, groups, people, key, isPublic } = wanted;
  const isForAll = groups.length + people.length === 0;
  const assignment = isForAll ? EVERYBODY : await assign(name, { group_ids: groups, entity_ids: people });
  if (wanted.readsProfile) await offerProfile();
  const body = {
    redirect_uris: wanted.redirectUris,
    assignments: [assignment],
    key,
    client_type: isPublic ? "public" : "confidential",
  };
  await send({ method: "POST", path: `${OIDC}client/${name}`, body, open: Object.keys(body) });
}

/** Never changes an existing assignment. @returns the name of the new one */
async function assign(name: string, body: JsonObject): Promise<string> {
  const taken = await namesAt(`${OIDC}assignment`);
  let free = name;
  for (let number = 2; taken.includes(free) || (await exists(ASSIGNMENT + free)); number++)
    free = `${name}-${number}`;
  await send({ method: "POST", path: ASSIGNMENT + free, body });
  return free;
}

export const MEMBER_FIELDS = { group: "group_ids", entity: "entity_ids" } as const;

/** A client's assignments by name, except the built-in one. */
export async function readAssignments(names: readonly string[]): Promise<Map<string, JsonObject>> {
  const own = names.filter((name) => name !== EVERYBODY);
  return new Map(
    await Promise.all(own.map(async (name) => [name, await dataAt(ASSIGNMENT + name)] as const)),
  );
}

/** Assumes that it is, if the clients cannot be listed. */
async function isShared(assignment: string, client: string): Promise<boolean> {
  const clients = await unless([403], infoOf(`${OIDC}client`));
  const uses = (name: string): boolean => textsOf(objectOf(clients?.[name]).assignments).includes(assignment);
  return !clients || Object.keys(clients).some((name) => name !== client && uses(name));
}

/**
 * Lets a group or entity log in to one client, or stops that. An assignment that other clients use is copied
 * first, so that their users stay the same.
 */
export async function changeAccess(client: string, kind: Kind, id: string, isMember: boolean): Promise<void> {
  const [path, field] = [`${OIDC}client/${client}`, MEMBER_FIELDS[kind]];
  // The lists on the screen may be outdated.
  const before = textsOf((await dataAt(path)).assignments);
  const stored = await readAssignments(before);
  // The first member restricts a client that is open to all users.
  let assignments = isMember ? [...stored.keys()] : before;
  const holding = [...stored].filter(([, data]) => textsOf(data[field]).includes(id));
  const first = holding.length > 0 ? [] : [...stored].slice(0, 1);
  for (const [name, data] of isMember ? first : holding) {
    const others = textsOf(data[field]).filter((one) => one !== id);
    const body = { [field]: isMember ? [...others, id] : others };
    if (await isShared(name, client)) {
      const copy = await assign(client, { ...data, ...body });
      assignments = assignments.map((one) => (one === name ? copy : one));
    } else await send({ method: "POST", path: ASSIGNMENT + name, body });
  }
  if (isMember && stored.size === 0) assignments = [await assign(client, { [field]: [id] })];
  if (!isSame(assignments, before)) await send({ method: "POST", path, body: { assignments } });
}

/** Without this scope, applications learn only a user's ID. */
async function offerProfile(): Promise<void> {
  const provider = `${OIDC}provider/default`;
  const scope = `${OIDC}scope/${PROFILE}`;
  const data = await dataAt(provider);
  const offered = textsOf(data.scopes_supported);
  if (offered.includes(PROFILE)) return;
  if (!(await unless([404], dataAt(scope))))
    await send({ method: "POST", path: scope, body: { template: CLAIMS }, open: ["template"] });
  const body = { scopes_supported: [...offered, PROFILE] };
  await send({ method: "POST", path: provider, body, open: Object.keys(body) });
}

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/** The API stores any text as an ID. @param typed IDs or names. @throws Error for an unknown one */
export async function idsOf(kind: Kind, typed: readonly string[]): Promise<readonly string[]> {
  const all =
    typed.length === 0
      ? []
      : await unless(
          [403],
          identitiesWith(
            kind,
            typed.filter((name) => UUID.test(name)),
          ),
        );
  return Promise.all(
    typed.map(async (name) => {
      if (all ? all.some(({ id }) => id === name) : UUID.test(name)) return name;
      const found = await lookUpIdentity(kind, all ?? [], name);
      if (!found) throw new Error(fill(t.nobodyNamed, { name }));
      return found.id;
    }),
  );
}
