// storage "gcs": the log is in a bucket of Google Cloud Storage. Same keys as in Vault.
import { GCP_CREDENTIAL_KEYS, readGcpCredentials } from "#integrations/cloud-config/gcp-credentials.ts";
import { readServiceUrl } from "#integrations/cloud-config/secret-source.ts";
import { ignored, overriddenByForeign, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";
import { COMMON_KEYS, readMaxConnections } from "../store-keys.ts";

export type GcsStoreOptions = SettingsOf<typeof readGcs>;

const SERVICE = "https://storage.googleapis.com";

export const GCS_STORAGE = {
  title: 'storage "gcs"',
  description: "Stores the cluster's log in a Google Cloud Storage bucket. Nodes need no volumes.",
  keys: {
    bucket: used("Name of an existing bucket.", overriddenByForeign("GOOGLE_STORAGE_BUCKET")),
    path: used("Object name prefix."),
    endpoint: used("URL of the service.", { defaultValue: JSON.stringify(SERVICE) }),
    ...GCP_CREDENTIAL_KEYS,
    chunk_size: ignored("objects are small enough for one request"),
    ...COMMON_KEYS,
  },
} satisfies StanzaShape;

export function readGcs(stanza: Stanza<keyof (typeof GCS_STORAGE)["keys"]>) {
  const bucket = stanza.word("bucket");
  if (bucket === undefined) stanza.error("bucket", "is required, here or as GOOGLE_STORAGE_BUCKET");
  const options = {
    endpoint: readServiceUrl(stanza, "endpoint") ?? SERVICE,
    path: stanza.word("path") ?? "",
    credentials: readGcpCredentials(stanza),
    maxConnections: readMaxConnections(stanza),
  };
  return bucket === undefined ? undefined : { ...options, bucket };
}
