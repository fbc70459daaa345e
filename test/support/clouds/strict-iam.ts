// AWS IAM and STS for StrictCloud (https://docs.aws.amazon.com/IAM/latest/APIReference/).
import { account, namesIn } from "#test/accounts/counterpart.ts";
import { API_LIMITS, cloudTime, invalidParameter } from "./api-limits.ts";
import {
  addKey,
  below,
  type CloudApi,
  type CloudCall,
  CloudError,
  hasUser,
  keysOf,
  type Permission,
} from "./strict-cloud.ts";

const ACCOUNT = "123456789012";
/** IAM may return fewer items than MaxItems, even when more exist. */
const PAGE_SIZE = 1;

/** What a user can have besides keys, by the parameter that names it. */
const BELONGINGS = [
  { by: "PolicyArn", add: "AttachUserPolicy", list: "ListAttachedUserPolicies", take: "DetachUserPolicy" },
  { by: "PolicyName", add: "PutUserPolicy", list: "ListUserPolicies", take: "DeleteUserPolicy" },
  { by: "GroupName", add: "AddUserToGroup", list: "ListGroupsForUser", take: "RemoveUserFromGroup" },
];

export const IAM: CloudApi = {
  unknownKey: new CloudError(403, "InvalidClientTokenId"),
  throttled: new CloudError(400, "Throttling", "Rate exceeded"),
  denied: "AccessDenied",
  keyIdOf: ({ headers }) => /Credential=(\w+)/.exec(headers?.authorization ?? "")?.[1] ?? "",
  errorText: ({ code, message }) => xml({ ErrorResponse: { Error: { Code: code, Message: message } } }),
  perform(call) {
    const { action, given } = call;
    const service = serviceOf(action);
    const invalid = invalidParameter(service, action, given);
    if (invalid) throw new CloudError(400, "ValidationError", `${invalid} failed to satisfy a constraint`);
    return `<${action}Response>${service === "sts" ? session(call) : iam(call)}</${action}Response>`;
  },
  permissionsOf,
};

const serviceOf = (action: string) => (action in API_LIMITS.sts ? "sts" : "iam");

/** See https://docs.aws.amazon.com/service-authorization/latest/reference/. */
function permissionsOf({
  action,
  given,
  caller,
}: Pick<CloudCall, "action" | "given" | "caller">): Permission[] {
  if (action === "GetCallerIdentity" || action === "GetSessionToken") return [];
  const service = serviceOf(action);
  const resource = resourceOf(action, given, caller);
  const tagging = given.has("Tags.member.1.Key") ? [service === "sts" ? "TagSession" : "TagUser"] : [];
  return [action, ...tagging].map((name) => ({ action: `${service}:${name}`, resource }));
}

function resourceOf(action: string, given: URLSearchParams, caller: string): string {
  if (action === "ListUsers") return "*";
  if (action === "AssumeRole") return given.get("RoleArn") ?? "";
  if (action === "GetFederationToken") return `arn:aws:sts::${ACCOUNT}:federated-user/${given.get("Name")}`;
  if (given.has("GroupName")) return `arn:aws:iam::${ACCOUNT}:group/${given.get("GroupName")}`;
  return `arn:aws:iam::${ACCOUNT}:user/${given.get("UserName") ?? caller}`;
}

function xml(value: object | string): string {
  if (typeof value === "string") return value;
  return Object.entries(value)
    .map(([name, content]) => `<${name}>${xml(content)}</${name}>`)
    .join("");
}

function page({ given }: CloudCall, items: readonly (object | string)[]): string {
  const start = Number(given.get("Marker") ?? 0);
  const end = start + PAGE_SIZE;
  const members = items.slice(start, end).map((member) => xml({ member }));
  const rest = end < items.length ? { IsTruncated: "true", Marker: String(end) } : { IsTruncated: "false" };
  return members.join("") + xml(rest);
}

function session({ action, given, caller, nowMs }: CloudCall): string {
  if (action === "GetCallerIdentity") return xml({ Arn: `arn:aws:iam::${ACCOUNT}:user/${caller}` });
  const Expiration = cloudTime(nowMs + Number(given.get("DurationSeconds") ?? 3600) * 1000);
  return xml({ Credentials: { AccessKeyId: "ASIA", SecretAccessKey: "s", SessionToken: "t", Expiration } });
}

function iam(call: CloudCall): string {
  const { action, given, things, caller } = call;
  const user = given.get("UserName") ?? caller;
  switch (action) {
    case "ListUsers":
      return page(
        call,
        [...below(things, "user/"), ...namesIn(things)].map((UserName) => ({ UserName })),
      );
    case "ListAttachedGroupPolicies":
      return page(call, [{ PolicyArn: "arn:aws:iam::aws:policy/ReadOnlyAccess" }]);
    case "ListGroupPolicies":
      return page(call, ["first", "second"]);
    case "GetGroupPolicy":
      return xml({ PolicyDocument: encodeURIComponent('{"Statement":[]}') });
    case "CreateUser":
      if (hasUser(things, user)) throw new CloudError(409, "EntityAlreadyExists");
      things.set(account(user), {});
      return "";
  }
  if (!hasUser(things, user))
    throw new CloudError(404, "NoSuchEntity", `The user with name ${user} cannot be found.`);
  if (action === "GetUser") return xml({ User: { UserName: user } });
  if (action !== "DeleteUser")
    return action.includes("AccessKey") ? keys(call, user) : belongings(call, user);
  if (keysOf(things, user).length + below(things, `of/${user}/`).length > 0)
    throw new CloudError(409, "DeleteConflict");
  things.delete(account(user));
  return "";
}

function keys(call: CloudCall, user: string): string {
  const { action, given, things, nowMs, newKeyId: id } = call;
  if (action === "ListAccessKeys") return page(call, keysOf(things, user));
  if (action === "CreateAccessKey") {
    if (!addKey(things, { user, id, nowMs })) throw new CloudError(409, "LimitExceeded");
    return xml({ AccessKey: { AccessKeyId: id, SecretAccessKey: "secret" } });
  }
  const key = keysOf(things, user).find(({ AccessKeyId }) => AccessKeyId === given.get("AccessKeyId"));
  if (!key) throw new CloudError(404, "NoSuchEntity", "The access key cannot be found.");
  if (action === "DeleteAccessKey") things.delete(`key/${key.AccessKeyId}`);
  else things.set(`key/${key.AccessKeyId}`, { ...key, Status: given.get("Status") });
  return "";
}

function belongings(call: CloudCall, user: string): string {
  const { action, given, things } = call;
  const { by = "", add, list } = BELONGINGS.find((kind) => Object.values(kind).includes(action)) ?? {};
  const prefix = `of/${user}/${by}/`;
  if (action === list)
    return page(
      call,
      below(things, prefix).map((name) => (by === "PolicyName" ? name : { [by]: name })),
    );
  if (action === add) things.set(prefix + given.get(by), {});
  else if (!things.delete(prefix + given.get(by))) throw new CloudError(404, "NoSuchEntity");
  return "";
}
