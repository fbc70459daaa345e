// seal "gcpckms": a key in Google Cloud KMS protects the root key.
import { GCP_CREDENTIAL_KEYS, readGcpCredentials } from "#integrations/cloud-config/gcp-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import {
  ignored,
  overriddenBy,
  overriddenByForeign,
  reloading,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { SEAL_KEYS } from "../seal-keys.ts";

export type GcpCkmsSettings = SettingsOf<typeof readGcpCkmsSeal>;

const SERVICE = "https://cloudkms.googleapis.com";

export const GCPCKMS_SEAL = {
  title: 'seal "gcpckms"',
  description: "Auto-unseal with Google Cloud KMS.",
  keys: {
    ...reloading({
      project: used("Project of the key.", overriddenByForeign("GOOGLE_PROJECT")),
      region: used("Key ring location, such as `global`.", overriddenByForeign("GOOGLE_REGION")),
      key_ring: used("Key ring name.", overriddenBy("GCPCKMS_SEAL_KEY_RING")),
      crypto_key: used("Key name.", overriddenBy("GCPCKMS_SEAL_CRYPTO_KEY")),
      ...GCP_CREDENTIAL_KEYS,
      endpoint: used("KMS URL.", { defaultValue: `"${SERVICE}"` }),
    }),
    user_agent: ignored("the user agent cannot be configured"),
    key_not_required: ignored("the seal always requires its key"),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type Key = keyof (typeof GCPCKMS_SEAL)["keys"];
const NAMES = ["project", "region", "key_ring", "crypto_key"] as const;

export function readGcpCkmsSeal(stanza: Stanza<Key>) {
  const names = NAMES.map((key) => {
    const name = stanza.word(key);
    if (name === undefined) stanza.error(key, "is required");
    else if (!/^[\w.:-]{1,128}$/.test(name)) stanza.error(key, "must be a valid name");
    return name;
  });
  const endpoint = readServiceUrl(stanza, "endpoint") ?? SERVICE;
  const credentials = readGcpCredentials(stanza);
  if (names.includes(undefined)) return undefined;
  const [project, region, ring, key] = names;
  const keyName = `projects/${project}/locations/${region}/keyRings/${ring}/cryptoKeys/${key}`;
  return { keyName, endpoint, credentials };
}
