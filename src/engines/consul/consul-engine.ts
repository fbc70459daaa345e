// consul: dynamic Consul ACL tokens, and their roles.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { defineRoles } from "#sdk/framework/define-roles.ts";
import { renewalRole } from "#sdk/framework/imported-lease.ts";
import { ApiRejection, isFound } from "#sdk/framework/server-api.ts";
import {
  constant,
  parametersOf,
  type SettingsOf,
  setting,
  settingsOf,
  unlessEmpty,
} from "#sdk/framework/setting.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret, makesSecret } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { textList, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { accessPath, CONSUL, type ConsulMount, callConsul } from "./access.ts";

const OLD_TOKENS = "policy and token_type apply only to Consul before 1.11: use consul_policies";
const roleFields = {
  name: text("Name of the role."),
  consul_policies: setting("policies", textList("Consul policies to attach to tokens."), {
    show: unlessEmpty,
  }),
  policies: oldNameOf("consul_policies", textList),
  consul_roles: setting("roles", textList("Consul roles to attach to tokens."), { show: unlessEmpty }),
  service_identities: setting(
    "serviceIdentities",
    wholeTexts('Service identities to attach to tokens, such as "web:dc1,dc2".'),
    { show: unlessEmpty },
  ),
  node_identities: setting(
    "nodeIdentities",
    wholeTexts('Node identities to attach to tokens, such as "node1:dc1".'),
    { show: unlessEmpty },
  ),
  local: setting("isLocal", boolean("Create tokens that are local to one datacenter.")),
  consul_namespace: setting("namespace", text("Namespace of the tokens (Consul Enterprise).")),
  partition: setting("partition", text("Admin partition of the tokens (Consul Enterprise).")),
  ttl: setting("ttlSeconds", seconds("Default TTL of tokens.")),
  lease: setting("ttlSeconds", oldNameOf("ttl", seconds)),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum TTL."))),
  token_type: constant(
    "client",
    text('Only "client": Consul 1.11 and later have no other tokens.'),
    OLD_TOKENS,
  ),
  policy: text("Inline rules, which Consul 1.11 and later do not support. Must be empty."),
};
type RoleFields = typeof roleFields;
type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(roleFields);
const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "consul-role");

const rolePaths = defineRoles<ConsulMount>()({
  pattern: "roles/:name",
  createsWithUpdate: true,
  fields: roleFields,
  summary: "A role for creating tokens.",
  listSummary: "Roles for creating tokens.",
  afterDeletion: "Its tokens stay valid until their leases expire.",
  stored: storedRoles,
  describe: roleSettings.describe,
  update: writes(saveRole, { summary: "Create or replace a role." }),
});

/** Replaces the whole role, as in Vault. */
function saveRole(_mount: ConsulMount, { cachedStorage, fields: sent }: WriteCall<RoleFields>): undefined {
  if (sent.policy) throwInvalid(OLD_TOKENS);
  const role = roleSettings.after(roleSettings.first, sent);
  const { policies, roles, serviceIdentities, nodeIdentities } = role;
  if ([policies, roles, serviceIdentities, nodeIdentities].every((list) => list.length === 0)) {
    throwInvalid(
      "Use either a policy document, a list of policies or roles, or a set of service or node identities, depending on your Consul version",
    );
  }
  if (nodeIdentities.some((one) => !/^[^:]+:[^:]+$/.test(one)))
    throwInvalid('node_identities: expected a node and its datacenter, such as "node1:dc1"');
  storedRoles.write(cachedStorage, sent.name ?? "", role);
}

/** Stored with the lease. */
interface TokenFacts extends JsonObject {
  /** Chosen by Coffer, so the token can be found if the create response is lost. */
  readonly accessor: string;
  readonly role: string;
  readonly namespace: string;
  readonly partition: string;
  /** Set on imported leases, which the old server renews only while their role exists. */
  readonly needsRole?: true;
}

interface TokenPlan {
  readonly role: RoleRecord;
  readonly description: string;
}

/** Prefix of token descriptions. */
const MARK = "Coffer ";

const nameFields = { name: text("Name of the role.") };

const token = defineExternalSecret<ConsulMount>()({
  name: "token",
  terms(_mount, { role: name, needsRole }: TokenFacts, cachedStorage) {
    return renewalRole(storedRoles.find(cachedStorage, name), needsRole === true);
  },
  async create(mount, { internal, plan }: { internal: TokenFacts; plan: TokenPlan }, externalCall) {
    const { role, description } = plan;
    const { accessor, namespace, partition } = internal;
    const body = { AccessorID: accessor, Description: description, ...grantsOf(role) };
    const path = `/v1/acl/token${placeOf(internal)}`;
    const made = (await callConsul(mount, { method: "PUT", path, body }, externalCall)) as {
      SecretID?: unknown;
    };
    if (typeof made?.SecretID !== "string") throw new TypeError("the Consul response contains no token");
    return { token: made.SecretID, accessor, local: role.isLocal, consul_namespace: namespace, partition };
  },
  exists: (mount, facts, externalCall) => hasToken(mount, facts, externalCall),
  listing: {
    connections: () => [CONSUL],
    async names(mount, _connection, externalCall) {
      const tokens = await callConsul(mount, { method: "GET", path: "/v1/acl/tokens" }, externalCall);
      return (tokens as { AccessorID: string; Description?: string }[])
        .filter(({ Description = "" }) => Description.startsWith(MARK))
        .map(({ AccessorID }) => AccessorID);
    },
  },
  /** Consul reports success for a missing token. */
  async revoke(mount, facts, externalCall) {
    await callConsul(mount, { method: "DELETE", path: pathOf(facts) }, externalCall);
  },
});

const credsPath = definePath<ConsulMount>()(nameFields, {
  pattern: "creds/:name",
  summary: "Generate a token for a role.",
  operations: {
    read: makesSecret(token, { prepare }, { summary: "Create a token. It is revoked with its lease." }),
  },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const access = mount.data.json("config/access");
    if (access?.token) {
      // On the old server, `scheme=https` overrides `http://` in the address.
      const address = access.scheme === "https" ? access.address?.replace(/^http:\/\//i, "") : access.address;
      await mount.write("config/access", { ...access, address });
    }
    for await (const [name, record] of mount.data.records("policy/")) {
      if (record.policy || record.token_type === "management") {
        mount.skipped(
          `the Consul role ${name}`,
          "its tokens are of a type that Consul 1.11 and later do not support",
        );
        continue;
      }
      // The old server limits `web:` to no datacenter, where Coffer would allow all of them.
      if ((record.service_identities ?? []).some((identity: string) => /:(?:$|.*:)/.test(identity))) {
        mount.skipped(
          `the Consul role ${name}`,
          'a service identity is not of the form "web" or "web:dc1,dc2": write the role again',
        );
        continue;
      }
      await mount.write(`roles/${name}`, parametersOf(roleFields, record));
      mount.imported("Consul roles");
    }
  },
  /** `token` is the accessor ID, except for legacy tokens. */
  lease(type, { token: accessor, role, version }, { data }) {
    if (type !== "token" || !accessor || !version) return undefined;
    const place = { namespace: data?.consul_namespace ?? "", partition: data?.partition ?? "" };
    return {
      secret: "token",
      internal: { accessor, role: role ?? "", ...place, ...(role && { needsRole: true }) },
      server: { connection: CONSUL, account: accessor },
    };
  },
};

export const consulEngine = defineEngine<ConsulMount>({
  type: "consul",
  kind: "secret",
  isTransactional: true,
  paths: [accessPath, ...rolePaths, credsPath],
  secrets: [token],
  vaultImport,
  open: (context) => ({ context }),
});

function prepare(
  _mount: ConsulMount,
  { cachedStorage, fields: { name = "" }, caller }: WriteCall<typeof nameFields>,
) {
  const role = storedRoles.find(cachedStorage, name);
  if (!role) throwInvalid(`role ${JSON.stringify(name)} not found`);
  const accessor = randomUuid();
  const { namespace, partition, ttlSeconds, maxTtlSeconds } = role;
  return {
    connection: CONSUL,
    account: accessor,
    ttlSeconds,
    maxTtlSeconds,
    renewable: true,
    internal: { accessor, role: name, namespace, partition },
    plan: { role, description: `${MARK}${name} ${caller?.displayName ?? ""}`.trim() },
  };
}

function grantsOf(role: RoleRecord): object {
  const named = (names: readonly string[]) => names.map((Name) => ({ Name }));
  const services = role.serviceIdentities.map((identity) => {
    const [ServiceName, places = ""] = identity.split(":");
    return { ServiceName, ...(places !== "" && { Datacenters: places.split(",") }) };
  });
  const nodes = role.nodeIdentities.map((identity) => {
    const [NodeName, Datacenter] = identity.split(":");
    return { NodeName, Datacenter };
  });
  return {
    Policies: named(role.policies),
    Roles: named(role.roles),
    ServiceIdentities: services,
    // Old versions reject unknown fields.
    ...(nodes.length > 0 && { NodeIdentities: nodes }),
    Local: role.isLocal,
  };
}

function placeOf({ namespace, partition }: TokenFacts): string {
  const query = new URLSearchParams();
  if (namespace !== "") query.set("ns", namespace);
  if (partition !== "") query.set("partition", partition);
  return query.size > 0 ? `?${query}` : "";
}

function pathOf(facts: TokenFacts): string {
  return `/v1/acl/token/${facts.accessor}${placeOf(facts)}`;
}

/** Before 1.12, Consul returns 403 both for a missing token and when Coffer's token is invalid. */
async function hasToken(mount: ConsulMount, facts: TokenFacts, externalCall: ExternalCall): Promise<boolean> {
  try {
    return await isFound(callConsul(mount, { method: "GET", path: pathOf(facts) }, externalCall));
  } catch (error) {
    if (!(error instanceof ApiRejection && error.status === 403)) throw error;
    await callConsul(mount, { method: "GET", path: "/v1/acl/token/self" }, externalCall);
    return false;
  }
}
