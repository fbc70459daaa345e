// seal "alicloudkms": a key in Alibaba Cloud KMS protects the root key.
import {
  ALICLOUD_CREDENTIAL_KEYS,
  readAliCloudCredentials,
} from "#integrations/cloud-config/alicloud-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import {
  overriddenBy,
  overriddenByForeign,
  reloading,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type AliCloudKmsSettings = SettingsOf<typeof readAliCloudKmsSeal>;

export const ALICLOUDKMS_SEAL = {
  title: 'seal "alicloudkms"',
  description: "Auto-unseal with Alibaba Cloud KMS.",
  keys: {
    ...reloading({
      kms_key_id: used("Key ID, ARN or alias.", overriddenBy("ALICLOUDKMS_SEAL_KEY_ID")),
      region: used("Region of the key.", overriddenByForeign("ALICLOUD_REGION", "ALIBABA_CLOUD_REGION_ID")),
      domain: used("KMS host or URL, such as a VPC endpoint.", {
        defaultValue: "`kms.<region>.aliyuncs.com`",
        ...overriddenByForeign("ALICLOUD_DOMAIN"),
      }),
      ...ALICLOUD_CREDENTIAL_KEYS,
    }),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof ALICLOUDKMS_SEAL)["keys"];

export function readAliCloudKmsSeal(stanza: Stanza<Key>) {
  const keyId = stanza.word("kms_key_id");
  const region = stanza.word("region");
  if (keyId === undefined) stanza.error("kms_key_id", "is required");
  if (region === undefined) stanza.error("region", "is required");
  else if (!/^[a-z0-9-]{1,64}$/.test(region)) stanza.error("region", "must be a region name");
  const endpoint = readServiceUrl(stanza, "domain") ?? `https://kms.${region}.aliyuncs.com`;
  const credentials = readAliCloudCredentials(stanza, `https://sts.${region}.aliyuncs.com`, "coffer-seal");
  if (keyId === undefined || region === undefined) return undefined;
  return { keyId, endpoint, credentials };
}
