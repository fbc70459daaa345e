// The access keys of one IAM user, for the rotation that all clouds share.

import type { ListedKey } from "./access-keys/key-listing.ts";
import type { AccessKey } from "./access-keys/key-ring.ts";
import type { UserKeys } from "./access-keys/key-rotation.ts";
import { userKeysBy } from "./access-keys/user-keys.ts";
import { type AwsQuery, listAws } from "./aws/aws-query.ts";
import { explained } from "./rejected-call.ts";
import { ServiceRejection } from "./service-call.ts";
import { type Xml, xmlText } from "./xml-text.ts";

/** @throws ServiceRejection, EgressError */
export type AwsClient = (query: Omit<AwsQuery, "signal">) => Promise<string>;

export interface KeyClients {
  readonly iam: AwsClient;
  /** STS with another key than the mount's own. */
  readonly stsWith: (key: AccessKey) => AwsClient;
}

/** STS error codes for keys that are unknown or have not propagated yet. */
const UNKNOWN_KEY = ["InvalidClientTokenId", "SignatureDoesNotMatch", "InvalidAccessKeyId", "AccessDenied"];

export function userKeys({ iam, stsWith }: KeyClients, UserName: string): UserKeys {
  return userKeysBy({
    idName: "AccessKeyId",
    change: (action, parameters) =>
      iam({ action, parameters: { UserName, ...parameters }, isRepeatable: true }),
    async list(onDate) {
      const members = await listAws((Marker) =>
        iam({ action: "ListAccessKeys", parameters: { UserName, Marker }, isRepeatable: true, onDate }),
      );
      return members.map(listedKey);
    },
    create: () => createKey({ iam }, UserName),
    works: (key) => keyWorks({ stsWith }, key),
    isAbsent,
  });
}

/** @throws RejectedCallError */
export async function createKey(
  { iam }: Pick<KeyClients, "iam">,
  UserName: string,
): Promise<Omit<AccessKey, "madeAtMs">> {
  const query = { action: "CreateAccessKey", parameters: { UserName }, isRepeatable: false };
  const xml = await explained("Error creating access keys", iam(query));
  const [id, secret] = [xmlText(xml, "AccessKeyId"), xmlText(xml, "SecretAccessKey")];
  if (!id || !secret) throw new TypeError("the IAM response contains no access key");
  return { id, secret };
}

/** A new key works after a few seconds. It needs no permissions. @throws EgressError, ServiceRejection */
export async function keyWorks({ stsWith }: Pick<KeyClients, "stsWith">, key: AccessKey): Promise<boolean> {
  try {
    await stsWith(key)({ action: "GetCallerIdentity", isRepeatable: true });
    return true;
  } catch (error) {
    if (error instanceof ServiceRejection && UNKNOWN_KEY.includes(error.code)) return false;
    throw error;
  }
}

function listedKey(member: Xml): ListedKey {
  return {
    id: xmlText(member, "AccessKeyId") ?? "",
    isActive: xmlText(member, "Status") === "Active",
    madeAtMs: Date.parse(xmlText(member, "CreateDate") ?? "") || 0,
  };
}

/** Such as a user that was deleted manually. */
export function isAbsent(error: unknown): boolean {
  return error instanceof ServiceRejection && error.code === "NoSuchEntity";
}
