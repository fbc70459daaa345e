// RAM and STS of Alibaba Cloud on one port of this machine, as far as keys and users go. It verifies every signature, lets a user have two
// keys, and deletes nothing that is still in use.
import { cloudTime, invalidParameter } from "#test/clouds/api-limits.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import { type AliCloudAccount, aliCloudSignatureFault } from "./fake-alicloud.ts";

interface Key {
  readonly secret: string;
  readonly user: string;
  readonly madeAtMs: number;
  isActive: boolean;
}

const MAX_KEYS = 2;
const ACCOUNT = "1234567890";

class Rejection extends Error {}

export class FakeRam implements AsyncDisposable {
  /** Names of the policies of each user, as `System/AliyunOSSReadOnlyAccess`. */
  readonly users = new Map<string, Set<string>>([["coffer", new Set()]]);
  readonly keys = new Map<string, Key>([
    ["LTAIFIRST", { secret: "first-secret", user: "coffer", madeAtMs: 0, isActive: true }],
  ]);
  readonly policies = new Set(["System/AliyunOSSReadOnlyAccess"]);
  #server: FakeVault | undefined;

  static async start(): Promise<FakeRam> {
    const ram = new FakeRam();
    ram.#server = await FakeVault.start((request) => ram.#respond(request));
    return ram;
  }

  get origin(): string {
    return this.#server?.address ?? "";
  }

  keysOf(user: string): Record<string, boolean> {
    const own = [...this.keys].filter(([, key]) => key.user === user);
    return Object.fromEntries(own.map(([id, { isActive }]) => [id, isActive]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }

  #respond({ method, url, body }: FakeRequest): FakeResponse {
    // Signed calls that another user sends have their parameters in the address.
    const parameters = new URLSearchParams(body || url.split("?")[1]);
    const accounts = new Map<string, AliCloudAccount>([...this.keys].filter(([, { isActive }]) => isActive));
    const wrong = aliCloudSignatureFault({ method, parameters }, accounts, Date.now());
    if (wrong) return { status: 400, json: { Code: wrong, Message: "The request is not accepted" } };
    const action = parameters.get("Action") ?? "";
    const invalid = invalidParameter(action === "AssumeRole" ? "alicloud-sts" : "ram", action, parameters);
    if (invalid) return { status: 400, json: { Code: `InvalidParameter.${invalid}`, Message: action } };
    try {
      const caller = this.keys.get(parameters.get("AccessKeyId") ?? "")?.user ?? "";
      return { json: this.#perform(action, (name) => parameters.get(name) ?? "", caller) };
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      return {
        status: error.message.startsWith("EntityNotExist") ? 404 : 409,
        json: { Code: error.message, Message: action },
      };
    }
  }

  #perform(action: string, given: (name: string) => string, caller: string): unknown {
    const name = given("UserName");
    const policy = `${given("PolicyType") || "Custom"}/${given("PolicyName")}`;
    const date = cloudTime(Date.now());
    switch (action) {
      case "GetCallerIdentity":
        if (caller.includes("/")) {
          const Arn = `acs:ram::${ACCOUNT}:assumed-role/${caller}`;
          return {
            Arn,
            AccountId: ACCOUNT,
            IdentityType: "AssumedRoleUser",
            PrincipalId: `1:${caller}`,
            RoleId: "1",
          };
        }
        return { Arn: `acs:ram::${ACCOUNT}:user/${caller}`, IdentityType: "RAMUser" };
      case "AssumeRole": {
        const seconds = Number(given("DurationSeconds") || 3600);
        const Expiration = cloudTime(Date.now() + seconds * 1000);
        return {
          Credentials: {
            AccessKeyId: "STS.1",
            AccessKeySecret: "s",
            SecurityToken: given("RoleArn"),
            Expiration,
          },
        };
      }
      case "CreateUser":
        if (this.users.has(name)) throw new Rejection("EntityAlreadyExists.User");
        this.users.set(name, new Set());
        return { User: { UserName: name } };
      case "CreatePolicy":
        this.policies.add(policy);
        return { Policy: { PolicyName: given("PolicyName"), PolicyType: "Custom" } };
      case "DeletePolicy":
        if ([...this.users.values()].some((own) => own.has(policy)))
          throw new Rejection("DeleteConflict.Policy.User");
        if (!this.policies.delete(policy)) throw new Rejection("EntityNotExist.Policy");
        return {};
    }
    return this.#withUser(action, { name, policy, id: given("UserAccessKeyId"), date });
  }

  #withUser(
    action: string,
    { name, policy, id, date }: Record<"name" | "policy" | "id" | "date", string>,
  ): unknown {
    const own = this.users.get(name);
    if (!own) throw new Rejection("EntityNotExist.User");
    const keys = Object.entries(this.keysOf(name));
    switch (action) {
      case "GetUser":
        return { User: { UserName: name } };
      case "DeleteUser":
        if (own.size + keys.length > 0) throw new Rejection("DeleteConflict.User");
        this.users.delete(name);
        return {};
      case "AttachPolicyToUser":
        if (!this.policies.has(policy)) throw new Rejection("EntityNotExist.Policy");
        own.add(policy);
        return {};
      case "DetachPolicyFromUser":
        own.delete(policy);
        return {};
      case "ListPoliciesForUser": {
        const Policy = [...own]
          .map((one) => one.split("/"))
          .map(([PolicyType, PolicyName]) => ({ PolicyType, PolicyName }));
        return { Policies: { Policy } };
      }
      case "ListAccessKeys": {
        const AccessKey = keys.map(([AccessKeyId, isActive]) => ({
          AccessKeyId,
          Status: isActive ? "Active" : "Inactive",
          CreateDate: cloudTime(this.keys.get(AccessKeyId)?.madeAtMs ?? 0),
        }));
        return { AccessKeys: { AccessKey } };
      }
      case "CreateAccessKey": {
        if (keys.length >= MAX_KEYS) throw new Rejection("LimitExceeded.User.AccessKey");
        const [AccessKeyId, AccessKeySecret] = [`LTAI${crypto.randomUUID()}`, crypto.randomUUID()];
        this.keys.set(AccessKeyId, {
          secret: AccessKeySecret,
          user: name,
          madeAtMs: Date.now(),
          isActive: true,
        });
        return { AccessKey: { AccessKeyId, AccessKeySecret, CreateDate: date } };
      }
      case "UpdateAccessKey":
      case "DeleteAccessKey": {
        const key = this.keys.get(id);
        if (key?.user !== name) throw new Rejection("EntityNotExist.User.AccessKey");
        if (action === "UpdateAccessKey") key.isActive = false;
        else this.keys.delete(id);
        return {};
      }
    }
    throw new Rejection("InvalidAction.NotFound");
  }
}
