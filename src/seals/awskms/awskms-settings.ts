// seal "awskms": a key in AWS KMS protects the root key.
import { AWS_CREDENTIAL_KEYS, readAwsCredentials } from "#integrations/cloud-config/aws-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import {
  filledByForeign,
  ignored,
  overriddenBy,
  overriddenByForeign,
  reloading,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type AwsKmsSettings = SettingsOf<typeof readAwsKmsSeal>;

export const AWSKMS_SEAL = {
  title: 'seal "awskms"',
  description: "Auto-unseal with AWS KMS.",
  keys: {
    ...reloading({
      kms_key_id: used("Key ID, ARN or alias.", overriddenBy("AWSKMS_SEAL_KEY_ID")),
      region: used("Region of the key. A key ARN takes precedence over the variables.", {
        defaultValue: "from the key ARN, `~/.aws/config` or the instance, else `us-east-1`",
        ...filledByForeign("AWS_REGION", "AWS_DEFAULT_REGION"),
      }),
      endpoint: used(
        "KMS URL, such as a VPC endpoint.",
        overriddenByForeign("AWSKMS_ENDPOINT", "AWS_KMS_ENDPOINT", "AWS_ENDPOINT_URL_KMS"),
      ),
      ...AWS_CREDENTIAL_KEYS,
    }),
    key_not_required: ignored("the seal always requires its key"),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof AWSKMS_SEAL)["keys"];

export function readAwsKmsSeal(stanza: Stanza<Key>) {
  const keyId = stanza.word("kms_key_id");
  if (keyId === undefined) stanza.error("kms_key_id", "is required");
  const region = stanza.word("region");
  if (region !== undefined && !/^[a-z0-9-]{1,64}$/.test(region))
    stanza.error("region", "must be a region name");
  const endpoint = readServiceUrl(stanza, "endpoint");
  const credentials = readAwsCredentials(stanza, "coffer-seal", region);
  if (keyId === undefined) return undefined;
  // EKS sets AWS_REGION to the pod's region, which need not be the key's.
  const isWritten = region !== undefined && !stanza.isFromOutside("region");
  const keyRegion = isWritten ? undefined : /^arn:[\w-]+:kms:([\w-]+):/.exec(keyId)?.[1];
  return { keyId, region, ...(keyRegion && { keyRegion }), endpoint, credentials };
}
