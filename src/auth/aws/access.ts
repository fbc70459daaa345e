// The credentials with which a mount calls AWS: the key of config/client, and roles in other accounts.
import { ROOT, rootKeyCredential } from "#integrations/clouds/access-keys/credentials.ts";
import { type AccessKey, ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { iamApi, queryAws, stsApi } from "#integrations/clouds/aws/aws-query.ts";
import { staticAwsAccount } from "#integrations/clouds/aws/static-account.ts";
import { type KeyClients, userKeys } from "#integrations/clouds/aws-user-keys.ts";
import { explained } from "#integrations/clouds/rejected-call.ts";
import { xmlText } from "#integrations/clouds/xml-text.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Credentials, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type ClientConfig, readClientConfig } from "./client-config.ts";
import type { AwsLogin } from "./role.ts";
import { readStsRole, type StsRole } from "./sts-config.ts";

/** Egress queue name for key changes. */
export const AWS = "aws";

export interface Access {
  readonly config: ClientConfig;
  /** `undefined`: no key is configured. */
  readonly key: Pick<AccessKey, "id" | "secret"> | undefined;
  /** The role for calls to another account. */
  readonly roleIn: (account: string) => StsRole | undefined;
}

interface Views {
  readonly storage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

export function accessOf({ storage, credentials }: Views): Access {
  const config = readClientConfig(storage);
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  const { accessKey: id, secretKey: secret } = config;
  // AWS rejects an incomplete key, which must not fall back to the server's own identity.
  const given = id === "" && secret === "" ? undefined : { id, secret };
  return { config, key: current ?? given, roleIn: (account) => readStsRole(storage, account) };
}

/** Turns a configured key into a rotatable credential. */
export function adoptKey(
  { context }: AwsLogin,
  { storage, credentials }: { storage: ReadStorageView; credentials: Credentials },
): void {
  const { key } = accessOf({ storage, credentials });
  if (!key || credentials.find(ROOT, ROOT)) return;
  credentials.put(ROOT, ROOT, {
    connection: AWS,
    value: secretOf({ current: { ...key, madeAtMs: context.wallMs() } }),
  });
}

export const rootCredential = rootKeyCredential<AwsLogin>(
  async ({ context }, externalCall) => {
    const clients = clientsOf(context, externalCall);
    const user = await explained("GetUser", clients.iam({ action: "GetUser", isRepeatable: true }));
    return userKeys(
      clients,
      xmlText(user, "UserName") ?? throwInvalid("the key in config/client does not belong to an IAM user"),
    );
  },
  () => undefined,
);

function clientsOf(context: AwsLogin["context"], externalCall: ExternalCall): KeyClients {
  const { config, key } = accessOf(externalCall);
  if (!key) throwInvalid("config/client has no access_key");
  const { signal } = externalCall;
  const account = staticAwsAccount(key, context);
  const network = context.ownIdentity.awsEnvironment?.();
  const sts = stsApi(config.stsRegion, config.stsEndpoint, network);
  return {
    iam: (query) =>
      queryAws(account, iamApi(config.stsRegion, config.iamEndpoint, network), { ...query, signal }),
    stsWith: (other) => (query) => queryAws(staticAwsAccount(other, context), sts, { ...query, signal }),
  };
}
