// Consul omits keys that a token may not read. An import must know that it has seen all of them, because a
// missing policy would widen access (https://developer.hashicorp.com/consul/api-docs/api-structure).
import { isJsonObject, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import type { JsonServer } from "./json-server.ts";

/** The fixed IDs of the `global-management` policy and the anonymous token. */
const MANAGEMENT = "00000000-0000-0000-0000-000000000001";
const ANONYMOUS = "00000000-0000-0000-0000-000000000002";

/** @throws Error unless Consul hides no keys from the token, or reports it when it does */
export async function requireProvableAccess(server: JsonServer): Promise<void> {
  const { status, json } = await server.ask("GET", "/v1/acl/token/self");
  const token = status === 200 ? objectOf(json) : undefined;
  if (token ? await isTrusted(server, token) : await hasNoAcls(server)) return;
  throw new Error(
    "cannot verify that the Consul token reads every key of the old server: Consul omits denied keys, and " +
      "reports that only from version 1.11 and only for requests with a token. Use a management token, or a " +
      "token with agent:read on Consul 1.11 or later. If the token can read every key, as the old server's " +
      "can, add -consul-token-reads-all",
  );
}

async function isTrusted(server: JsonServer, token: JsonObject): Promise<boolean> {
  const { AccessorID, Policies, Roles } = token;
  // A deny rule in another policy or a role would take precedence.
  const [policy, ...others] = Array.isArray(Policies) ? Policies : [];
  if (isJsonObject(policy) && policy.ID === MANAGEMENT && others.length === 0 && !Roles) return true;
  if (AccessorID === ANONYMOUS) return false;
  // Consul's upgrade order makes the servers at least as new as this agent.
  const { json } = await server.ask("GET", "/v1/agent/self");
  const version = isJsonObject(json) && isJsonObject(json.Config) ? String(json.Config.Version) : "";
  const [major = 0, minor = 0] = version.split(".").map(Number);
  return major > 1 || (major === 1 && minor >= 11);
}

/** The servers enforce ACLs even if this agent has none configured, so their gossip tags decide. */
async function hasNoAcls(server: JsonServer): Promise<boolean> {
  const { json } = await server.ask("GET", "/v1/agent/members");
  const servers = (Array.isArray(json) ? json : [])
    .map((member) => (isJsonObject(member) && isJsonObject(member.Tags) ? member.Tags : {}))
    .filter(({ role }) => role === "consul");
  return servers.length > 0 && servers.every(({ acls }) => acls === "0");
}
