// The access keys of the engine and of static roles.
import { rootKeyCredential, staticUserCredential } from "#integrations/clouds/access-keys/credentials.ts";
import type { AccessKey } from "#integrations/clouds/access-keys/key-ring.ts";
import type { UserKeys } from "#integrations/clouds/access-keys/key-rotation.ts";
import { userKeysBy } from "#integrations/clouds/access-keys/user-keys.ts";
import { explained } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  type AliCloudClients,
  type AliCloudMount,
  isAbsent,
  itemsOf,
  part,
  readConfig,
} from "./alicloud-mount.ts";

export const rootCredential = rootKeyCredential<AliCloudMount>(
  async (mount, externalCall) => {
    const clients = mount.clients(externalCall);
    const caller = await explained(
      "GetCallerIdentity",
      clients.sts({ action: "GetCallerIdentity", isRepeatable: true }),
    );
    const name = /^acs:ram::\d+:user\/(.+)$/.exec(String(caller.Arn))?.[1];
    return userKeys(clients, name ?? throwInvalid("the access key in config does not belong to a RAM user"));
  },
  (cachedStorage) => {
    const config = readConfig(cachedStorage);
    return config?.isRotationSuspended ? undefined : config?.rotation;
  },
);

export const staticCredential = staticUserCredential<AliCloudMount>((mount, username, externalCall) =>
  userKeys(mount.clients(externalCall), username),
);

function userKeys({ ram, stsWith }: AliCloudClients, UserName: string): UserKeys {
  return userKeysBy({
    idName: "UserAccessKeyId",
    change: (action, parameters) =>
      ram({ action, parameters: { UserName, ...parameters }, isRepeatable: true }),
    async list(onDate) {
      const response = await ram({
        action: "ListAccessKeys",
        parameters: { UserName },
        isRepeatable: true,
        onDate,
      });
      return itemsOf(response, "AccessKeys", "AccessKey").map(({ AccessKeyId, Status, CreateDate }) => ({
        id: String(AccessKeyId),
        isActive: Status === "Active",
        madeAtMs: Date.parse(String(CreateDate)) || 0,
      }));
    },
    create: () => createKey({ ram }, UserName),
    works: (key) => keyWorks({ stsWith }, key),
    isAbsent,
  });
}

export async function createKey(
  { ram }: Pick<AliCloudClients, "ram">,
  UserName: string,
): Promise<Omit<AccessKey, "madeAtMs">> {
  const query = { action: "CreateAccessKey", parameters: { UserName }, isRepeatable: false };
  const { AccessKeyId, AccessKeySecret } = part(
    await explained("creating an access key", ram(query)),
    "AccessKey",
  );
  if (!AccessKeyId || !AccessKeySecret) throw new TypeError("the RAM response contains no access key");
  return { id: String(AccessKeyId), secret: String(AccessKeySecret) };
}

async function keyWorks({ stsWith }: Pick<AliCloudClients, "stsWith">, key: AccessKey): Promise<boolean> {
  try {
    await stsWith(key)({ action: "GetCallerIdentity", isRepeatable: true });
    return true;
  } catch (error) {
    if (error instanceof ServiceRejection && /^(InvalidAccessKeyId|SignatureDoesNotMatch)/.test(error.code))
      return false;
    throw error;
  }
}
