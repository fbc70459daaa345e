// The variables and files of real pods and hosts in Azure and Google Cloud. `~` stands for a temporary home
// directory. Each mock token names its source and the host that issued it.
import { generateKeyPairSync } from "node:crypto";

export interface TokenEnvironment {
  readonly name: string;
  readonly cloud: "azure" | "google";
  readonly variables: Readonly<Record<string, string>>;
  readonly files?: Readonly<Record<string, string>>;
  /** What the vendor's library must get, so that two failures do not count as an agreement. */
  readonly token: string;
  /** What Coffer gets instead. */
  readonly kept?: string;
}

const APPLICATION = { AZURE_TENANT_ID: "tenant", AZURE_CLIENT_ID: "app" };
const SECRET = { ...APPLICATION, AZURE_CLIENT_SECRET: "secret" };
const AKS = {
  ...APPLICATION,
  AZURE_FEDERATED_TOKEN_FILE: "~/token",
  AZURE_AUTHORITY_HOST: "https://login.microsoftonline.com/",
};
const APP_SERVICE = { IDENTITY_ENDPOINT: "http://169.254.170.2/msi/token", IDENTITY_HEADER: "header" };
const POD = { token: "pod" };

const azure = (
  name: string,
  token: string,
  variables: TokenEnvironment["variables"],
  more: Pick<TokenEnvironment, "files" | "kept"> = {},
): TokenEnvironment => ({ name, cloud: "azure", token, variables, ...more });
const google: typeof azure = (...given) => ({ ...azure(...given), cloud: "google" });

const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const KEY = {
  type: "service_account",
  project_id: "web",
  client_email: "robot@web.iam.gserviceaccount.com",
  private_key_id: "1",
  private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
  token_uri: "https://oauth2.googleapis.com/token",
};
const USER = { type: "authorized_user", client_id: "gcloud", client_secret: "s", refresh_token: "user" };
const FEDERATION = {
  type: "external_account",
  audience: "//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/pool/providers/other",
  subject_token_type: "urn:ietf:params:oauth:token-type:jwt",
  token_url: "https://sts.googleapis.com/v1/token",
  credential_source: { file: "~/token" },
};
const IMPERSONATION = {
  service_account_impersonation_url: `https://iamcredentials.googleapis.com/v1/projects/-/serviceAccounts/${KEY.client_email}:generateAccessToken`,
};
// The project spares the library a lookup.
const FILE = { GOOGLE_APPLICATION_CREDENTIALS: "~/file.json", GOOGLE_CLOUD_PROJECT: "web" };
const withFile = (content: object, kept?: string) => ({
  files: { ...POD, "file.json": JSON.stringify(content) },
  ...(kept && { kept }),
});

export const TOKEN_ENVIRONMENTS: readonly TokenEnvironment[] = [
  azure("VM", "machine@169.254.169.254", {}),
  azure("VM with a user-assigned identity", "machine:app@169.254.169.254", { AZURE_CLIENT_ID: "app" }),
  azure("VM with a client secret", "app:secret@login.microsoftonline.com", SECRET),
  azure("VM in Azure Government with a client secret", "app:secret@login.microsoftonline.us", {
    ...SECRET,
    AZURE_AUTHORITY_HOST: "https://login.microsoftonline.us",
  }),
  azure("AKS with workload identity", "app:pod@login.microsoftonline.com", AKS, { files: POD }),
  azure(
    "AKS with workload identity and a client secret",
    "app:secret@login.microsoftonline.com",
    { ...AKS, ...SECRET },
    { files: POD },
  ),
  azure("AKS with pod identity", "machine@169.254.170.23", {
    AZURE_POD_IDENTITY_AUTHORITY_HOST: "http://169.254.170.23",
  }),
  azure("App Service", "service@169.254.170.2", APP_SERVICE),
  azure("App Service with a user-assigned identity", "service:app@169.254.170.2", {
    ...APP_SERVICE,
    AZURE_CLIENT_ID: "app",
  }),

  // The library calls the address behind this name.
  google(
    "Compute Engine or GKE",
    "machine@169.254.169.254",
    {},
    { kept: "machine@metadata.google.internal" },
  ),
  google("host with a metadata proxy", "machine@169.254.170.23", { GCE_METADATA_HOST: "169.254.170.23" }),
  google("instance with a key file", "key:robot@oauth2.googleapis.com", FILE, withFile(KEY)),
  google("instance with a user's file", "user@oauth2.googleapis.com", FILE, withFile(USER)),
  google("instance with a missing file", "none", FILE),
  google("federation with a token file", "pod@sts.googleapis.com", FILE, withFile(FEDERATION)),
  google(
    "federation with a token URL",
    "served@sts.googleapis.com",
    FILE,
    withFile({
      ...FEDERATION,
      credential_source: {
        url: "http://169.254.170.2/subject",
        format: { type: "json", subject_token_field_name: "value" },
      },
    }),
  ),
  google(
    "federation with impersonation",
    "pod@sts.googleapis.com@iamcredentials.googleapis.com",
    FILE,
    withFile({ ...FEDERATION, ...IMPERSONATION }),
  ),
  // Coffer rejects this type of file by name, and does not fall back to the instance.
  google(
    "instance with an impersonating user's file",
    "user@oauth2.googleapis.com@iamcredentials.googleapis.com",
    FILE,
    withFile({ type: "impersonated_service_account", source_credentials: USER, ...IMPERSONATION }, "none"),
  ),
  // Reading gcloud's file would change the identity of servers that work.
  google(
    "instance on which a user has logged in with gcloud",
    "user@oauth2.googleapis.com",
    { GOOGLE_CLOUD_PROJECT: "web" },
    {
      files: { ".config/gcloud/application_default_credentials.json": JSON.stringify(USER) },
      kept: "machine@metadata.google.internal",
    },
  ),
];
