// Looks up the machine of a login in Azure Resource Manager. It must have the identity of the client's token;
// otherwise the client could name any machine that the role admits.
import { azureClient } from "#integrations/clouds/azure/azure-client.ts";
import { mountAccount } from "#integrations/clouds/azure/mount-account.ts";
import { isCloudFailure } from "#integrations/clouds/rejected-call.ts";
import { isAbsent } from "#integrations/clouds/service-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import type { AzureLogin, Config } from "./config.ts";
import type { Bounds } from "./role.ts";

/** The machine as the client names it. */
export interface NamedMachine {
  readonly subscription: string;
  readonly group: string;
  /** "": not a virtual machine, or not specified. */
  readonly machine: string;
  readonly scaleSet: string;
  /** Full resource ID; only for resources other than machines. */
  readonly resource: string;
}

/** Requires a letter or digit, which prevents path traversal. */
const NAME = /^(?=.*[a-z0-9])[\w().-]+$/i;
const VERSION = "2024-07-01";

export function needsMachine(bounds: Bounds): boolean {
  const { bound_subscription_ids, bound_resource_groups, bound_locations, bound_scale_sets } = bounds;
  return [bound_subscription_ids, bound_resource_groups, bound_locations, bound_scale_sets].some(
    (ids) => ids.length > 0,
  );
}

/**
 * Machines can share a user-assigned identity, so only the token's resource claims tell them apart
 * (CVE-2025-3879). @throws VaultError invalid_request
 */
export function requireIssuedTo(named: NamedMachine, { xms_az_rid, xms_mirid }: JsonObject): void {
  const { machine, scaleSet } = named;
  if (machine === "" && scaleSet === "") return;
  const path = machinePath(named).toLowerCase();
  // The machines of a flexible scale set are separate resources whose names start with the set's.
  const member = `${machinePath({ ...named, machine: scaleSet || machine, scaleSet: "" })}_`.toLowerCase();
  const isNamed = (id: string): boolean =>
    id === path || (scaleSet !== "" && (id.startsWith(`${path}/`) || id.startsWith(member)));
  if (![xms_az_rid, xms_mirid].some((id) => typeof id === "string" && isNamed(id.toLowerCase())))
    throwInvalid("the token's xms_az_rid and xms_mirid claims do not match the machine that the login names");
}

/** Where a login found its machine. */
export interface MachinePlace extends Pick<NamedMachine, "subscription" | "group" | "scaleSet"> {
  readonly location: string;
}

/** @param objectId of the identity that logs in. @throws VaultError */
export async function requireMachine(
  azure: AzureLogin,
  { config, bounds }: { readonly config: Config; readonly bounds: Bounds },
  named: NamedMachine,
  objectId: string,
): Promise<MachinePlace> {
  const { subscription, group, machine, scaleSet } = named;
  if (subscription === "" || group === "")
    throwInvalid("subscription_id and resource_group_name are required");
  const ask = managerOf(azure, config);
  const path = machine === "" && scaleSet === "" ? resourcePath(named) : machinePath(named);
  const version = path.includes("/providers/Microsoft.Compute/") ? VERSION : await newestVersion(ask, path);
  const { location, identity } = await ask(`${path}?api-version=${version}`);
  if (!(await principalsOf(ask, identity)).includes(objectId.toLowerCase()))
    throwInvalid("the identity of the token is not assigned to this machine");
  const place = { subscription, group, scaleSet, location: String(location ?? "") };
  requirePlace(bounds, place);
  return place;
}

/** @throws VaultError invalid_request */
export function requirePlace(
  bounds: Bounds,
  { subscription, group, location, scaleSet }: MachinePlace,
): void {
  requireOneOf("subscription", bounds.bound_subscription_ids, subscription);
  requireOneOf("resource group", bounds.bound_resource_groups, group);
  requireOneOf("location", bounds.bound_locations, location);
  requireOneOf("scale set", bounds.bound_scale_sets, scaleSet);
}

function machinePath({ subscription, group, machine, scaleSet }: NamedMachine): string {
  if (![subscription, group, scaleSet || machine].every((name) => NAME.test(name)))
    throwInvalid("subscription_id, resource_group_name, vm_name and vmss_name must be valid names");
  const type = scaleSet === "" ? "virtualMachines" : "virtualMachineScaleSets";
  const folder = `/subscriptions/${subscription}/resourceGroups/${group}/providers/Microsoft.Compute`;
  return `${folder}/${type}/${scaleSet || machine}`;
}

/** The resource must be where the client says, since the role's constraints apply to that location. */
function resourcePath({ subscription, group, resource }: NamedMachine): string {
  if (resource === "") throwInvalid("one of vm_name, vmss_name and resource_id must be provided");
  const [first, subscriptions, ofSubscription = "", groups, ofGroup = "", providers, ...rest] =
    resource.split("/");
  const words = [subscriptions, groups, providers].join("/").toLowerCase();
  const isWhole = first === "" && words === "subscriptions/resourcegroups/providers" && rest.length >= 3;
  const isThere = isSame(ofSubscription, subscription) && isSame(ofGroup, group);
  if (!isWhole || !isThere || !rest.every((name) => NAME.test(name))) {
    throwInvalid(
      "resource_id: expected /subscriptions/…/resourceGroups/…/providers/…, in subscription_id and resource_group_name",
    );
  }
  return resource;
}

/** Each resource type has different API versions. */
async function newestVersion(ask: Manager, path: string): Promise<string> {
  const [, , subscription, , , , provider, ...names] = path.split("/");
  const type = names.filter((_, at) => at % 2 === 0).join("/");
  const { resourceTypes } = await ask(
    `/subscriptions/${subscription}/providers/${provider}?api-version=2021-04-01`,
  );
  const types = (Array.isArray(resourceTypes) ? resourceTypes : []) as {
    resourceType?: unknown;
    apiVersions?: unknown;
  }[];
  const known = types.find((one) => isSame(String(one.resourceType), type))?.apiVersions;
  const versions = (Array.isArray(known) ? known : []).map(String).filter((one) => /^[\d-]+$/.test(one));
  return versions.sort().at(-1) ?? throwInvalid("resource_id: Azure does not recognize this resource type");
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

/** Azure names are case-insensitive. */
function requireOneOf(what: string, ids: readonly string[], id: string): void {
  const isBound = ids.length === 0 || ids.some((one) => isSame(one, id));
  if (!isBound || (ids.length > 0 && id === "")) throwInvalid(`${what} not authorized`);
}

/** Object IDs of the machine's system-assigned and user-assigned identities. */
async function principalsOf(ask: Manager, identity: unknown): Promise<string[]> {
  const { principalId, userAssignedIdentities } = (identity ?? {}) as Record<string, unknown>;
  const given = Object.entries((userAssignedIdentities ?? {}) as Record<string, { principalId?: unknown }>);
  const ids = [principalId];
  for (const [path, one] of given) {
    // Scale sets with flexible orchestration omit the principal ID.
    ids.push(one?.principalId ?? (await principalAt(ask, path)));
  }
  return ids.filter((id): id is string => typeof id === "string" && id !== "").map((id) => id.toLowerCase());
}

async function principalAt(ask: Manager, path: string): Promise<unknown> {
  const { properties } = await ask(`${path}?api-version=2023-01-31`);
  return (properties as Record<string, unknown> | undefined)?.principalId;
}

/** Azure Resource Manager. @throws VaultError */
type Manager = (path: string) => Promise<Record<string, unknown>>;

function managerOf({ context, manager }: AzureLogin, config: Config): Manager {
  const account = manager.get(JSON.stringify(config), () => mountAccount(config, "manager", context));
  const client = azureClient(account, config, "manager");
  return async (path) => {
    try {
      return await client({ method: "GET", path });
    } catch (error) {
      if (!isCloudFailure(error)) throw error;
      const reason = `unable to retrieve virtual machine metadata: ${error.message}`;
      const isWrong = isAbsent(error) || error instanceof CredentialError;
      throw new VaultError(isWrong ? "invalid_request" : "upstream_failed", reason, { cause: error });
    }
  };
}
