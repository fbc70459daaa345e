// Leased credentials: a service principal, or an application password.

import { addPassword, passwordsOf, removePassword } from "#integrations/clouds/azure/application.ts";
import { type AzureClient, filterFor, listAzure } from "#integrations/clouds/azure/azure-client.ts";
import { azureCloud } from "#integrations/clouds/azure/azure-cloud.ts";
import { firstFailureOf } from "#integrations/clouds/cleanup.ts";
import { BRIEF_WAIT_MS, eventually } from "#integrations/clouds/eventually.ts";
import { explained, explainedToSender } from "#integrations/clouds/rejected-call.ts";
import { type ServiceRejection, unlessAbsent } from "#integrations/clouds/service-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { renewalRole } from "#sdk/framework/imported-lease.ts";
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret, type LeaseTerms } from "#sdk/logical/effects/leased-secret.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { AZURE, type AzureMount } from "./azure-mount.ts";
import { type RoleRecord, storedRoles } from "./role-paths.ts";

/** Stored with the lease. */
export interface PrincipalFacts extends JsonObject {
  readonly role: string;
  /** Finds the application while its ID is unknown. */
  readonly displayName: string;
  /** The application's object ID. Absent during its creation, and in leases of earlier releases. */
  readonly application?: string;
  /** Paths of the role assignments, whose IDs Coffer chooses. */
  readonly assignments: readonly string[];
  readonly isDeletedForGood: boolean;
  /** Absent: treated as old. */
  readonly madeAtMs?: number;
  readonly endsAtMs?: number;
}

export interface PrincipalPlan {
  readonly role: RoleRecord;
  readonly endsAtMs: number;
}

export interface NewPrincipal {
  /** The application's object ID. */
  readonly id: string;
  readonly data: JsonObject;
}

/** Prefix of application and password names. */
export const MARK = "coffer-";
const AUTHORIZATION_VERSION = "api-version=2022-04-01";

export const servicePrincipal = defineExternalSecret<AzureMount>()({
  name: "service_principal",
  terms(_mount, facts: PrincipalFacts, cachedStorage) {
    return renewalTerms(facts, cachedStorage);
  },
  async create(mount, { internal, plan }: { internal: PrincipalFacts; plan: PrincipalPlan }, externalCall) {
    const { graph, manager, config } = mount.clients(externalCall);
    const { displayName, assignments } = internal;
    const { role, endsAtMs } = plan;
    const { signInAudience, tags } = role;
    const wanted = {
      displayName,
      ...(signInAudience && { signInAudience }),
      ...(tags.length > 0 && { tags }),
    };
    const application = await explainedToSender(
      "creating an application",
      graph({ method: "POST", path: "/applications", body: wanted }),
    );
    const [appId, id] = [String(application.appId), String(application.id)];
    return await afterFirstStep(async () => {
      const post = (path: string, body: object, given?: string) =>
        soon(mount, externalCall, () => graph({ method: "POST", path, body }), given);
      const principal = await explained(
        "creating a service principal",
        post("/servicePrincipals", { appId }),
      );
      const principalId = String(principal.id);
      for (const [at, { role_id: roleDefinitionId }] of role.roles.entries()) {
        const properties = { roleDefinitionId, principalId, principalType: "ServicePrincipal" };
        const put = {
          method: "PUT",
          path: `${assignments[at]}?${AUTHORIZATION_VERSION}`,
          body: { properties },
        } as const;
        await explained(
          "assigning a role",
          soon(mount, externalCall, () => manager(put)),
        );
      }
      const { graph: origin } = azureCloud(config.environment);
      for (const { object_id: group } of role.groups) {
        const member = { "@odata.id": `${origin}/v1.0/directoryObjects/${principalId}` };
        await explained("adding a member to a group", post(`/groups/${group}/members/$ref`, member, group));
      }
      const { secret } = await explained(
        "adding a password",
        soon(mount, externalCall, () => addPassword(graph, id, { displayName, endsAtMs })),
      );
      return { id, data: { client_id: appId, client_secret: secret } };
    });
  },
  // A name can be changed, or given to another application.
  identified: (facts, { id }: NewPrincipal) => ({ ...facts, application: id }),
  detectsAbsence: true,
  async exists(mount, facts, externalCall) {
    const { graph } = mount.clients(externalCall);
    const ids = await explained("finding the application", idsIn(graph, "/applications", facts));
    return ids.length > 0;
  },
  listing: {
    connections: () => [AZURE],
    async names(mount, _connection, externalCall) {
      const filter = encodeURIComponent(`startswith(displayName,'${MARK}')`);
      const path = `/applications?$filter=${filter}&$select=displayName`;
      const found = await explained(
        "listing applications",
        listAzure(mount.clients(externalCall).graph, path),
      );
      return found.map(({ displayName }) => String(displayName));
    },
  },
  async revoke(mount, facts, externalCall) {
    const { graph, manager } = mount.clients(externalCall);
    // Deleting an application also deletes its service principal.
    const ids = await explained("finding the application", idsIn(graph, "/applications", facts));
    let wasThere = false;
    for (const id of ids) {
      const call = { method: "DELETE", path: pathOf("/applications", id) } as const;
      if (await explained("deleting the application", unlessAbsent(graph(call)))) wasThere = true;
    }
    const unassign = (path: string) => () => {
      const call = { method: "DELETE", path: `${path}?${AUTHORIZATION_VERSION}` } as const;
      return explained("removing a role assignment", unlessAbsent(manager(call)));
    };
    const purge = async (): Promise<void> => {
      const deleted = await explained("finding the deleted application", idsIn(graph, DELETED, facts));
      wasThere ||= deleted.length > 0;
      for (const id of new Set([...ids, ...deleted])) {
        const call = { method: "DELETE", path: pathOf(DELETED, id) } as const;
        await explained(
          "permanently deleting the application",
          soon(mount, externalCall, () => graph(call)),
        );
      }
    };
    const failure = await firstFailureOf([
      ...facts.assignments.map(unassign),
      ...(facts.isDeletedForGood ? [purge] : []),
    ]);
    if (!failure) return wasThere ? undefined : "absent";
    const reason = `the application ${wasThere ? "was deleted" : "no longer exists"}, but its cleanup failed: ${failure.message}`;
    throw new RejectedCallError(wasThere ? "not kept" : "refused", reason, { cause: failure });
  },
});

/** @param given the ID of a group in the role, which may be wrong */
function soon<T>(
  { context }: AzureMount,
  externalCall: ExternalCall,
  ask: () => Promise<T>,
  given?: string,
): Promise<T> {
  const isEarly = ({ status, code, message }: ServiceRejection, waitedMs: number): boolean => {
    const mayBeTypo = ABOUT_THE_ROLE.test(code) || (given !== undefined && message.includes(given));
    return (status === 404 || NOT_YET_KNOWN.test(message)) && (!mayBeTypo || waitedMs < BRIEF_WAIT_MS);
  };
  return eventually({ context, externalCall, isEarly }, ask);
}

const NOT_YET_KNOWN =
  /not ?found|not exist|could not find|valid application|local tenant|propagation|try again/i;
/** Resource Manager's codes for a scope or role definition that does not exist. */
const ABOUT_THE_ROLE = /^(Subscription|Resource|ResourceGroup)NotFound$|^RoleDefinitionDoesNotExist$/;
const DELETED = "/directory/deletedItems/microsoft.graph.application";

function pathOf(folder: string, id: string): string {
  return `${folder === DELETED ? "/directory/deletedItems" : folder}/${id}`;
}

async function idsIn(
  graph: AzureClient,
  folder: string,
  { displayName, application: id }: PrincipalFacts,
): Promise<string[]> {
  if (id !== undefined) {
    const path = pathOf(folder, id);
    const isThere = await unlessAbsent(graph({ method: "GET", path }));
    return isThere ? [id] : [];
  }
  const found = await listAzure(graph, `${folder}?${filterFor("displayName", displayName)}`);
  return found.map(({ id }) => String(id));
}

/** Stored with the lease. */
interface PasswordFacts extends JsonObject {
  readonly role: string;
  readonly application: string;
  readonly displayName: string;
  /** Set for imported leases. */
  readonly keyId?: string;
  /** Absent: treated as old. */
  readonly madeAtMs?: number;
  readonly endsAtMs?: number;
}

interface PasswordPlan {
  readonly clientId: string;
  readonly endsAtMs: number;
}

export const applicationPassword = defineExternalSecret<AzureMount>()({
  name: "static_service_principal",
  turnOf: ({ application }: PasswordFacts) => application,
  terms(_mount, facts: PasswordFacts, cachedStorage) {
    return renewalTerms(facts, cachedStorage);
  },
  async create(mount, { internal, plan }: { internal: PasswordFacts; plan: PasswordPlan }, externalCall) {
    const { application, displayName } = internal;
    const { graph } = mount.clients(externalCall);
    const { clientId, endsAtMs } = plan;
    const { secret } = await explained(
      "adding a password",
      addPassword(graph, application, { displayName, endsAtMs }),
    );
    return { client_id: clientId, client_secret: secret };
  },
  async exists(mount, facts, externalCall) {
    const { graph } = mount.clients(externalCall);
    const ids = await explained("reading the application", passwordsOf(graph, facts));
    return ids.length > 0;
  },
  async revoke(mount, facts, externalCall) {
    const { application } = facts;
    const { graph } = mount.clients(externalCall);
    const ids = await explained("reading the application", passwordsOf(graph, facts));
    let wasThere = false;
    for (const id of ids)
      wasThere = await explained("removing a password", removePassword(graph, application, id));
    return wasThere ? undefined : "absent";
  },
});

/** Wall-clock validity of a password, which Azure expires independently of the lease. */
interface Lifetime {
  readonly madeAtMs: number;
  readonly endsAtMs: number;
}

const DAY_MS = 24 * 3600_000;

/** The password outlasts any lease, unless `explicit_max_ttl` limits both. */
export function lifetimeOf({ context }: AzureMount, role: RoleRecord): Lifetime {
  const { maxTtlSeconds, explicitMaxTtlSeconds } = role;
  const madeAtMs = context.wallMs();
  const lifeMs = (maxTtlSeconds || context.limits.maxTtlSeconds) * 1000 + DAY_MS;
  return { madeAtMs, endsAtMs: madeAtMs + (explicitMaxTtlSeconds * 1000 || lifeMs) };
}

function renewalTerms(
  facts: PrincipalFacts | PasswordFacts,
  cachedStorage: ReadStorageView,
): LeaseTerms | undefined {
  // Only imported leases lack a name.
  const role = renewalRole(storedRoles.find(cachedStorage, facts.role), facts.displayName === "");
  return role && leaseTerms(role, facts);
}

/** The role may have changed since the password was created. */
export function leaseTerms(role: RoleRecord, { madeAtMs = 0, endsAtMs }: Partial<Lifetime> = {}): LeaseTerms {
  const lifeSeconds = endsAtMs === undefined ? 0 : Math.floor((endsAtMs - madeAtMs) / 1000);
  const limits = [role.maxTtlSeconds, role.explicitMaxTtlSeconds, lifeSeconds].filter((limit) => limit > 0);
  return { ttlSeconds: role.ttlSeconds, maxTtlSeconds: limits.length > 0 ? Math.min(...limits) : 0 };
}
