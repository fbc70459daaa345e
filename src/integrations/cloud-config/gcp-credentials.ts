// Google Cloud token sources: a configuration block, or those that Google's SDKs use.
import type { GcpCredentialSettings } from "#integrations/clouds/gcp/gcp-token.ts";
import { filledByForeign, type KeyTable, overriddenByForeign, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { readServiceUrl } from "./secret-source.ts";

/** Address of the instance metadata service. */
const INSTANCE = "http://metadata.google.internal";

export const GCP_CREDENTIAL_KEYS = {
  credentials: used(
    "Service account, user or workload identity federation credentials file. Reloaded on change.",
    {
      defaultValue: "`GOOGLE_APPLICATION_CREDENTIALS`, or the machine's identity",
      ...overriddenByForeign("GOOGLE_CREDENTIALS"),
    },
  ),
  metadata_endpoint: used("Instance metadata URL, the fallback for credentials; `off` disables it.", {
    defaultValue: `"${INSTANCE}"`,
    ...filledByForeign("GCE_METADATA_HOST"),
  }),
} satisfies KeyTable;

type Key = keyof typeof GCP_CREDENTIAL_KEYS;

export function readGcpCredentials(stanza: Stanza<Key>): GcpCredentialSettings {
  const file =
    stanza.word("credentials") ?? stanza.context.environment.exactly("GOOGLE_APPLICATION_CREDENTIALS")?.value;
  return {
    accountKey: file === undefined ? undefined : { kind: "file", path: file },
    metadataAddress: readMetadataAddress(stanza),
  };
}

/** The variable of Google's tools names a host, which is called without TLS. */
function readMetadataAddress(stanza: Stanza<Key>): string | undefined {
  const given = stanza.word("metadata_endpoint");
  if (given?.toLowerCase() === "off") return undefined;
  if (given !== undefined && !given.includes("://")) return `http://${given}`;
  return readServiceUrl(stanza, "metadata_endpoint") ?? INSTANCE;
}
