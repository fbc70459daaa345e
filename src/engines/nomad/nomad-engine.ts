// nomad: dynamic Nomad ACL tokens.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { leasePath, leaseTerms } from "#sdk/framework/lease-path.ts";
import { isFound, unlessAbsent } from "#sdk/framework/server-api.ts";
import { parametersOf } from "#sdk/framework/setting.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall } from "#sdk/logical/path.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import { accessPath, callNomad, maxNameLength, NOMAD, type NomadMount } from "./access.ts";
import { type RoleRecord, roleFields, rolePaths, storedRoles } from "./role-paths.ts";

/** Nomad assigns the accessor, so a token is found by name, even if the create response is lost. */
interface TokenFacts extends JsonObject {
  readonly tokenName: string;
  /** Replaces the name for imported leases. */
  readonly accessor?: string;
}

/** Prefix of token names. */
const MARK = "coffer-";

const nameFields = { name: text("Name of the role.") };
const RANDOM_LENGTH = 20;

const token = defineExternalSecret<NomadMount>()({
  name: "token",
  terms: (_mount, _facts: TokenFacts, cachedStorage) => leaseTerms(cachedStorage),
  async create(mount, { internal, plan }: { internal: TokenFacts; plan: RoleRecord }, externalCall) {
    const { type: Type, policies: Policies, isGlobal: Global } = plan;
    const body = { Name: internal.tokenName, Type, Policies, Global };
    const made = await callNomad(mount, { method: "POST", path: "/v1/acl/token", body }, externalCall);
    const { AccessorID, SecretID } = (made ?? {}) as Record<string, unknown>;
    if (typeof AccessorID !== "string" || typeof SecretID !== "string")
      throw new TypeError("the Nomad response contains no token");
    return { secret_id: SecretID, accessor_id: AccessorID };
  },
  exists: async (mount, facts, externalCall) => (await accessorsOf(mount, facts, externalCall)).length > 0,
  listing: {
    connections: () => [NOMAD],
    names: async (mount, _connection, externalCall) =>
      (await tokensOf(mount, `Name matches "^${MARK}"`, externalCall))
        .map(({ Name }) => String(Name))
        .filter((name) => name.startsWith(MARK)),
  },
  async revoke(mount, facts, externalCall) {
    let outcome: "absent" | undefined = "absent";
    for (const accessor of await accessorsOf(mount, facts, externalCall)) {
      const call = { method: "DELETE", path: `/v1/acl/token/${accessor}` } as const;
      outcome = await unlessAbsent(callNomad(mount, call, externalCall));
    }
    return outcome;
  },
});

const credsPath = definePath<NomadMount>()(nameFields, {
  pattern: "creds/:name",
  summary: "Generate a token for a role.",
  operations: {
    read: makesSecret(token, { prepare }, { summary: "Create a token. It is revoked with its lease." }),
  },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const access = mount.data.json("config/access");
    if (access?.address && access.token) await mount.write("config/access", access);
    const lease = mount.data.json("config/lease");
    if (lease)
      await mount.write("config/lease", { ttl: secondsOf(lease.ttl), max_ttl: secondsOf(lease.max_ttl) });
    for await (const [name, record] of mount.data.records("role/")) {
      await mount.write(`role/${name}`, parametersOf(roleFields, record));
      mount.imported("Nomad roles");
    }
  },
  lease(type, { accessor_id: accessor }) {
    if (type !== "token" || !accessor) return undefined;
    return {
      secret: "token",
      internal: { tokenName: "", accessor },
      server: { connection: NOMAD, account: accessor },
    };
  },
};

export const nomadEngine = defineEngine<NomadMount>({
  type: "nomad",
  kind: "secret",
  isTransactional: true,
  paths: [accessPath, leasePath(), ...rolePaths, credsPath],
  secrets: [token],
  vaultImport,
  open: (context) => ({ context }),
});

function prepare(
  _mount: NomadMount,
  { cachedStorage, fields: { name = "" }, caller }: WriteCall<typeof nameFields>,
) {
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throwInvalid(`role ${JSON.stringify(name)} not found`);
  const words = `${MARK}${name}-${caller?.displayName ?? ""}`.replace(/[^\w.-]/g, "_");
  const tokenName = `${words.slice(0, maxNameLength(cachedStorage) - RANDOM_LENGTH - 1)}-${randomBase62(RANDOM_LENGTH)}`;
  return {
    connection: NOMAD,
    account: tokenName,
    ...leaseTerms(cachedStorage),
    renewable: true,
    internal: { tokenName },
    plan: role,
  };
}

async function accessorsOf(
  mount: NomadMount,
  { tokenName, accessor }: TokenFacts,
  externalCall: ExternalCall,
): Promise<string[]> {
  if (accessor !== undefined) {
    const path = `/v1/acl/token/${accessor}`;
    return (await isFound(callNomad(mount, { method: "GET", path }, externalCall))) ? [accessor] : [];
  }
  const tokens = await tokensOf(mount, `Name == "${tokenName}"`, externalCall);
  return tokens.filter(({ Name }) => Name === tokenName).map(({ AccessorID }) => String(AccessorID));
}

/** Versions without the filter return all tokens. */
async function tokensOf(
  mount: NomadMount,
  filter: string,
  externalCall: ExternalCall,
): Promise<readonly Record<string, unknown>[]> {
  const query = new URLSearchParams({ filter });
  const found = await callNomad(mount, { method: "GET", path: `/v1/acl/tokens?${query}` }, externalCall);
  if (Array.isArray(found)) return found;
  throw new EgressError("unusable answer", "the Nomad response contains no list of tokens");
}
