// Alibaba Cloud RAM (version 2015-05-01) and STS for StrictCloud.
import { account } from "#test/accounts/counterpart.ts";
import { cloudTime, invalidParameter } from "./api-limits.ts";
import { addKey, below, type CloudApi, type CloudCall, CloudError, hasUser, keysOf } from "./strict-cloud.ts";

const ACCOUNT = "1234567890";
const STS_ACTIONS = ["AssumeRole", "GetCallerIdentity"];

export const RAM: CloudApi = {
  unknownKey: new CloudError(404, "InvalidAccessKeyId.NotFound"),
  throttled: new CloudError(400, "Throttling.User", "Request was denied due to user flow control."),
  denied: "NoPermission",
  keyIdOf: (_request, given) => given.get("AccessKeyId") ?? "",
  errorText: ({ code, message }) => JSON.stringify({ Code: code, Message: message }),
  perform(call) {
    const { action, given } = call;
    const invalid = invalidParameter(STS_ACTIONS.includes(action) ? "alicloud-sts" : "ram", action, given);
    if (invalid) throw new CloudError(400, `InvalidParameter.${invalid}`);
    return JSON.stringify(perform(call));
  },
  permissionsOf({ action, given }) {
    if (action === "AssumeRole") return [{ action: "sts:AssumeRole", resource: given.get("RoleArn") ?? "" }];
    const owner = given.get("PolicyType") === "System" ? "system" : ACCOUNT;
    const resources = [
      ...given.getAll("UserName").map((name) => `acs:ram:*:${ACCOUNT}:user/${name}`),
      ...given.getAll("PolicyName").map((name) => `acs:ram:*:${owner}:policy/${name}`),
    ];
    return resources.map((resource) => ({ action: `ram:${action}`, resource }));
  },
};

const policyOf = (given: URLSearchParams) =>
  `${given.get("PolicyType") ?? "Custom"}/${given.get("PolicyName")}`;

function perform(call: CloudCall): object {
  const { action, given, things, caller, nowMs } = call;
  const user = given.get("UserName") ?? "";
  const policy = policyOf(given);
  switch (action) {
    case "GetCallerIdentity":
      return { Arn: `acs:ram::${ACCOUNT}:user/${caller}` };
    case "AssumeRole": {
      const Expiration = cloudTime(nowMs + Number(given.get("DurationSeconds") ?? 3600) * 1000);
      return { Credentials: { AccessKeyId: "STS.1", AccessKeySecret: "s", SecurityToken: "t", Expiration } };
    }
    case "CreateUser":
      if (hasUser(things, user)) throw new CloudError(409, "EntityAlreadyExists.User");
      things.set(account(user), {});
      return {};
    case "CreatePolicy":
      if (things.has(`policy/${policy}`)) throw new CloudError(409, "EntityAlreadyExists.Policy");
      things.set(`policy/${policy}`, {});
      return {};
    case "DeletePolicy":
      if (below(things, "of/").some((attachment) => attachment.endsWith(`/${policy}`)))
        throw new CloudError(409, "DeleteConflict.Policy.User");
      if (!things.delete(`policy/${policy}`)) throw new CloudError(404, "EntityNotExist.Policy");
      return {};
  }
  if (!hasUser(things, user)) throw new CloudError(404, "EntityNotExist.User");
  return action.includes("AccessKey") ? keys(call, user) : ofUser(call, user);
}

function ofUser({ action, given, things }: CloudCall, user: string): object {
  const policy = policyOf(given);
  const attached = below(things, `of/${user}/`);
  switch (action) {
    case "GetUser":
      return { User: { UserName: user } };
    case "DeleteUser":
      if (keysOf(things, user).length + attached.length > 0) throw new CloudError(409, "DeleteConflict.User");
      things.delete(account(user));
      return {};
    case "ListPoliciesForUser": {
      const names = attached.map((one) => one.split("/"));
      return { Policies: { Policy: names.map(([PolicyType, PolicyName]) => ({ PolicyType, PolicyName })) } };
    }
    case "AttachPolicyToUser":
      if (policy.startsWith("Custom/") && !things.has(`policy/${policy}`))
        throw new CloudError(404, "EntityNotExist.Policy");
      if (attached.includes(policy)) throw new CloudError(409, "EntityAlreadyExists.User.Policy");
      things.set(`of/${user}/${policy}`, {});
      return {};
    case "DetachPolicyFromUser":
      if (!things.delete(`of/${user}/${policy}`)) throw new CloudError(404, "EntityNotExist.User.Policy");
      return {};
  }
  throw new CloudError(404, "InvalidAction.NotFound");
}

function keys({ action, given, things, nowMs, newKeyId: id }: CloudCall, user: string): object {
  if (action === "ListAccessKeys") return { AccessKeys: { AccessKey: keysOf(things, user) } };
  if (action === "CreateAccessKey") {
    if (!addKey(things, { user, id, nowMs })) throw new CloudError(409, "LimitExceeded.User.AccessKey");
    return { AccessKey: { AccessKeyId: id, AccessKeySecret: "secret" } };
  }
  const key = keysOf(things, user).find(({ AccessKeyId }) => AccessKeyId === given.get("UserAccessKeyId"));
  if (!key) throw new CloudError(404, "EntityNotExist.User.AccessKey");
  if (action === "DeleteAccessKey") things.delete(`key/${key.AccessKeyId}`);
  else things.set(`key/${key.AccessKeyId}`, { ...key, Status: given.get("Status") });
  return {};
}
