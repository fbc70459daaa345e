// Checks at each login and renewal that the principal still exists and meets the role's constraints.
import { GoogleApi, type GoogleCredentials } from "#integrations/clouds/gcp/google-api.ts";
import { isCloudFailure } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import type { GcpLogin } from "./config.ts";
import type { Role } from "./role.ts";
import type { Machine } from "./signed-token.ts";

interface Account {
  readonly id: string;
  readonly email: string;
  readonly projectId: string;
}

export interface Admitted {
  readonly account: Account;
  /** Aliases of the project, its folders and its organization, if the role enables them. */
  readonly groups: readonly string[];
}

export interface Candidate {
  readonly subject: string;
  readonly machine: Machine | undefined;
}

const COMPUTE = "https://compute.googleapis.com/compute/v1/projects";
/** An identity token outlives the stop of its instance. Vault admits the same states. */
const ACTIVE: readonly string[] = ["PROVISIONING", "STAGING", "RUNNING"];

/** @throws VaultError invalid_request if the principal is not admitted, upstream_failed */
export async function admit(
  { context, google: known }: GcpLogin,
  { credentials, role }: { readonly credentials: GoogleCredentials; readonly role: Role },
  { subject, machine }: Candidate,
): Promise<Admitted> {
  const google = known.get(JSON.stringify(credentials), () => GoogleApi.forMount(credentials, context));
  try {
    const account = await findAccount(google, subject);
    requireAccount(role, account);
    let { projectId } = account;
    if (role.type === "gce") {
      if (!machine)
        throwInvalid("expected JWT to have claims with GCE metadata: request it with format=full");
      await requireMachine(google, role, machine);
      projectId = machine.projectId || projectId;
    }
    requireOneOf("bound projects", role.projects, projectId);
    return { account, groups: role.hasProjectGroups ? await groupsOf(google, projectId) : [] };
  } catch (error) {
    if (!isCloudFailure(error)) throw error;
    const isWrong = error instanceof CredentialError || (error instanceof ServiceRejection && error.isFinal);
    throw new VaultError(isWrong ? "invalid_request" : "upstream_failed", error.message, { cause: error });
  }
}

async function findAccount(google: GoogleApi, subject: string): Promise<Account> {
  const url = `https://iam.googleapis.com/v1/projects/-/serviceAccounts/${encodeURIComponent(subject)}`;
  const { uniqueId, email, projectId, disabled } = await google.call({ method: "GET", url });
  if (!uniqueId || !email) throwInvalid("service account is empty");
  if (disabled === true) throwInvalid(`service account ${email} is disabled`);
  return { id: String(uniqueId), email: String(email), projectId: String(projectId ?? "") };
}

function requireAccount({ accounts }: Role, { id, email }: Account): void {
  if (accounts.length === 0 || accounts[0] === "*" || accounts.includes(id) || accounts.includes(email))
    return;
  throwInvalid(`service account ${email} (id: ${id}) is not authorized for role`);
}

/** A recreated machine has a different ID. */
async function requireMachine(google: GoogleApi, role: Role, machine: Machine): Promise<void> {
  const { projectId, zone, instanceName, instanceId } = machine;
  const place = `${COMPUTE}/${encodeURIComponent(projectId)}/zones/${encodeURIComponent(zone)}`;
  const url = `${place}/instances/${encodeURIComponent(instanceName)}`;
  const { id, status, labels, selfLink } = await google.call({ method: "GET", url });
  if (String(id) !== instanceId) throwInvalid("the instance of the token no longer exists");
  if (!ACTIVE.includes(String(status))) throwInvalid(`the instance is not running: its status is ${status}`);
  const region = zone.replace(/-[^-]*$/, "");
  for (const [key, value] of Object.entries(role.labels)) {
    if ((labels as Record<string, unknown> | undefined)?.[key] !== value)
      throwInvalid(`instance missing bound label "${key}:${value}"`);
  }
  if (role.zones.length > 0) requireOneOf("bound zones", role.zones, zone);
  else requireOneOf("bound regions", role.regions, region);
  if (role.instanceGroups.length === 0) return;
  const regional = `${COMPUTE}/${encodeURIComponent(projectId)}/regions/${encodeURIComponent(region)}`;
  for (const group of role.instanceGroups) {
    for (const area of [place, regional]) {
      const folder = `${area}/instanceGroups/${encodeURIComponent(group)}`;
      if (await hasInstance(google, folder, String(selfLink))) return;
    }
  }
  throwInvalid("instance is not part of the bound instance groups");
}

async function hasInstance(google: GoogleApi, group: string, selfLink: string): Promise<boolean> {
  for (let pageToken = ""; ;) {
    const query = new URLSearchParams({ maxResults: "500", ...(pageToken !== "" && { pageToken }) });
    const call = {
      method: "POST",
      url: `${group}/listInstances?${query}`,
      body: {},
      isRepeatable: true,
    } as const;
    const { items, nextPageToken } = await google.call(call).catch((error: unknown) => {
      if (error instanceof ServiceRejection && error.status === 404) return {} as Record<string, unknown>;
      throw error;
    });
    const instances = (Array.isArray(items) ? items : []) as { instance?: unknown }[];
    if (instances.some(({ instance }) => instance === selfLink)) return true;
    if (typeof nextPageToken !== "string" || nextPageToken === "") return false;
    pageToken = nextPageToken;
  }
}

function requireOneOf(what: string, names: readonly string[], name: string): void {
  if (names.length > 0 && !names.includes(name))
    throwInvalid(`${JSON.stringify(name)} is not in the ${what}`);
}

/** Such as `project-web`, `folder-123`, `organization-456`. */
async function groupsOf(google: GoogleApi, projectId: string): Promise<string[]> {
  const url = `https://cloudresourcemanager.googleapis.com/v1/projects/${encodeURIComponent(projectId)}:getAncestry`;
  const { ancestor } = await google.call({ method: "POST", url, body: {}, isRepeatable: true });
  const ancestors = (Array.isArray(ancestor) ? ancestor : []) as { resourceId?: Record<string, unknown> }[];
  return ancestors.flatMap(({ resourceId }) => (resourceId ? [`${resourceId.type}-${resourceId.id}`] : []));
}
