// Rejects an address that is an agent or gateway that replaces tokens or caches logins. The load would
// revoke its token, or report its cached responses as violations by the cluster.
import { objectOf, textOf } from "#lib/client/json-text.ts";
import { ChaosError } from "../chaos-error.ts";
import type { Requester } from "../requester.ts";
import type { LoginRole } from "./login-role.ts";

const INVALID_TOKEN = "coffer-chaos-invalid-token";
const ADVICE = "use the address of a node or load balancer, without -agent-address or VAULT_AGENT_ADDR";
/** Behind a load balancer, each replica of a proxy has its own cache, and must get two logins. */
const MAX_REPLICAS = 8;

/** @param role must exist, and issue renewable tokens. @throws ChaosError */
export async function rejectInterferingProxies(
  requester: Requester,
  mount: string,
  role: LoginRole,
): Promise<void> {
  for (const endpoint of requester.endpoints) {
    const only = requester.with({ endpoints: [endpoint] });
    if (await replacesTokens(only, mount))
      throw new ChaosError(`${endpoint.name} replaces the token of each request with its own: ${ADVICE}`);
    if (await cachesLogins(only, role)) throw new ChaosError(`${endpoint.name} caches logins: ${ADVICE}`);
  }
}

/** The proxy's token may have only the default policy, or only the run's. */
async function replacesTokens(requester: Requester, mount: string): Promise<boolean> {
  for (const path of ["auth/token/lookup-self", `${mount}/config`]) {
    const { status } = await requester.retry({ method: "GET", path, token: INVALID_TOKEN });
    if (status === 200) return true;
  }
  return false;
}

async function cachesLogins(requester: Requester, role: LoginRole): Promise<boolean> {
  const tokens = new Set<string>();
  while (tokens.size <= MAX_REPLICAS) {
    const token = textOf(objectOf((await requester.require(role.login())).body.auth).client_token);
    // A login that requires MFA returns no token.
    if (token === "") return false;
    if (tokens.has(token)) return true;
    tokens.add(token);
  }
  return false;
}
