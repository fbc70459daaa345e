import { asInvalid, explained } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { renewalRole } from "#sdk/framework/imported-lease.ts";
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { type AliCloudClient, type AliCloudMount, isAbsent, itemsOf } from "./alicloud-mount.ts";
import { createKey } from "./credentials.ts";
import { type RoleRecord, storedRoles } from "./role-paths.ts";

/** Stored with the lease. */
interface UserFacts extends JsonObject {
  readonly username: string;
  readonly roleName: string;
  /** Number of policies created for this user. */
  readonly ownPolicies: number;
  /** Set for imported leases. */
  readonly policyNames?: readonly string[];
}

export const ramUser = defineExternalSecret<AliCloudMount>()({
  name: "alicloud",
  terms(_mount, { roleName, policyNames }: UserFacts, cachedStorage) {
    return renewalRole(storedRoles.find(cachedStorage, roleName), Boolean(policyNames));
  },
  async create(mount, { internal, plan }: { internal: UserFacts; plan: { role: RoleRecord } }, externalCall) {
    const { ram } = mount.clients(externalCall);
    const { username } = internal;
    await createUser(ram, username);
    return await afterFirstStep(async () => {
      await grant(ram, username, plan.role);
      const { id, secret } = await createKey({ ram }, username);
      return { access_key: id, secret_key: secret };
    });
  },
  async exists(mount, { username }, externalCall) {
    const { ram } = mount.clients(externalCall);
    try {
      await ram({ action: "GetUser", parameters: { UserName: username }, isRepeatable: true });
      return true;
    } catch (error) {
      if (isAbsent(error)) return false;
      return await explained("GetUser", Promise.reject(error));
    }
  },
  revoke: (mount, facts, externalCall) =>
    explained("deleting the RAM user", deleteUser(mount.clients(externalCall).ram, facts)),
});

async function createUser(ram: AliCloudClient, UserName: string): Promise<void> {
  try {
    await explained(
      "creating the RAM user",
      ram({ action: "CreateUser", parameters: { UserName }, isRepeatable: false }),
    );
  } catch (error) {
    const { cause, message } = error as Error;
    const isTaken = cause instanceof ServiceRejection && cause.code.startsWith("EntityAlreadyExist");
    throw isTaken ? new RejectedCallError("taken", message, { cause }) : asInvalid(error);
  }
}

/** Unlike user names, policy names allow no period or underscore. */
export const asPolicyName = (name: string): string => name.replace(/[^A-Za-z0-9-]/g, "-");

/** RAM has no inline policies, so each user gets dedicated ones. */
const ownPolicy = (username: string, at: number): string => `${asPolicyName(username)}-${at + 1}`;

async function grant(
  ram: AliCloudClient,
  UserName: string,
  { inlinePolicies, managedPolicies }: RoleRecord,
): Promise<void> {
  const attach = (PolicyName: string, PolicyType: string) => {
    const parameters = { UserName, PolicyName, PolicyType };
    return explained(
      "attaching a policy",
      ram({ action: "AttachPolicyToUser", parameters, isRepeatable: false }),
    );
  };
  for (const [at, document] of inlinePolicies.entries()) {
    const PolicyName = ownPolicy(UserName, at);
    const parameters = { PolicyName, PolicyDocument: JSON.stringify(document) };
    await explained("creating a policy", ram({ action: "CreatePolicy", parameters, isRepeatable: false }));
    await attach(PolicyName, "Custom");
  }
  for (const { name, type } of managedPolicies) await attach(name, type);
}

async function deleteUser(
  ram: AliCloudClient,
  { username: UserName, ownPolicies, policyNames }: UserFacts,
): Promise<"absent" | undefined> {
  const take = async (action: string, parameters: Record<string, string>) => {
    try {
      return await ram({ action, parameters, isRepeatable: true });
    } catch (error) {
      // An earlier attempt already deleted it.
      if (isAbsent(error)) return undefined;
      throw error;
    }
  };
  const keys = itemsOf(await take("ListAccessKeys", { UserName }), "AccessKeys", "AccessKey");
  for (const { AccessKeyId } of keys)
    await take("DeleteAccessKey", { UserName, UserAccessKeyId: String(AccessKeyId) });
  const policies = itemsOf(await take("ListPoliciesForUser", { UserName }), "Policies", "Policy");
  for (const policy of policies) {
    const [PolicyName, PolicyType] = [String(policy.PolicyName), String(policy.PolicyType)];
    await take("DetachPolicyFromUser", { UserName, PolicyName, PolicyType });
  }
  const own = policyNames ?? Array.from({ length: ownPolicies }, (_, at) => ownPolicy(UserName, at));
  for (const PolicyName of own) await take("DeletePolicy", { PolicyName });
  return (await take("DeleteUser", { UserName })) ? undefined : "absent";
}
