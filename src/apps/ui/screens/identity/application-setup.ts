// Sets up applications that use this server as OpenID Connect provider.
import { send } from "../../api/client.ts";
import { type JsonObject, textsOf } from "../../api/json.ts";
import { dataAt, namesAt, unless } from "../../api/read.ts";
import { fill, t } from "../../texts/texts.ts";
import { findIdentity, type Kind, listIdentities } from "./names.ts";

export const OIDC = "identity/oidc/";
/** The built-in assignment. */
export const EVERYBODY = "allow_all";
const PROFILE = "profile";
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

/** Never changes an assignment that other applications may use. @returns the name of the new one */
export async function assign(name: string, body: JsonObject): Promise<string> {
  const taken = await namesAt(`${OIDC}assignment`);
  let free = name;
  for (let number = 2; taken.includes(free); number++) free = `${name}-${number}`;
  await send({ method: "POST", path: `${OIDC}assignment/${free}`, body });
  return free;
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
  const all = typed.length === 0 ? [] : await unless([403], listIdentities(kind, true));
  return typed.map((name) => {
    if (all ? all.some(({ id }) => id === name) : UUID.test(name)) return name;
    const found = findIdentity(all ?? [], name);
    if (!found) throw new Error(fill(t.nobodyNamed, { name }));
    return found.id;
  });
}
