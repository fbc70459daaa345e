// Opens a shared store at AWS, with the same credentials that AWS tools would use.
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import { trustedBy } from "#integrations/clouds/aws/aws-network.ts";
import { endpointOf } from "#integrations/clouds/aws/aws-request.ts";
import type { AwsCredentialSettings } from "#integrations/clouds/aws/aws-settings.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { SharedStore } from "#storage/shared-log/shared-store.ts";
import type { AwsAccount } from "./aws-access.ts";
import type { DynamodbStoreOptions } from "./dynamodb/dynamodb-settings.ts";
import type { S3StoreOptions } from "./objects/s3-settings.ts";
import { locationOf } from "./plain-credentials.ts";
import type { Revealed, StoreAccess } from "./store-settings.ts";
import { throughProxy } from "./through-proxy.ts";

export async function openS3(settings: Revealed<S3StoreOptions>, access: StoreAccess): Promise<SharedStore> {
  const { isReadOnly, context } = access;
  const { S3Bucket } = await import("./objects/s3-bucket.ts");
  const { ObjectStore } = await import("./objects/object-store.ts");
  const { address, kmsKeyId, path } = settings;
  return throughProxy(address, access, (proxy) => {
    const bucket = new S3Bucket({ ...accountOf(settings, context), proxy, address, kmsKeyId });
    return ObjectStore.open(bucket, { path, pause: context.pause, isReadOnly });
  });
}

export async function openDynamodb(
  settings: Revealed<DynamodbStoreOptions>,
  access: StoreAccess,
): Promise<SharedStore> {
  const { isReadOnly, context } = access;
  const { DynamodbStore } = await import("./dynamodb/dynamodb-store.ts");
  const address =
    settings.endpoint ?? endpointOf({ service: "dynamodb", region: settings.region }, settings.credentials);
  return throughProxy(address, access, (proxy) =>
    DynamodbStore.open({ ...settings, ...accountOf(settings, context), proxy, address, isReadOnly }),
  );
}

type AwsSettings = Revealed<Pick<S3StoreOptions, "region" | "maxConnections" | "credentials">>;

function accountOf(settings: AwsSettings, context: StoreAccess["context"]): AwsAccount {
  const { region, maxConnections } = settings;
  const credentials = awsCredentialSource(credentialsIn(settings), () => region, context);
  const caPem = trustedBy(settings.credentials);
  const tls = caPem === undefined ? {} : { caBytes: utf8(caPem) };
  return { region, maxConnections, tls, credentials, context };
}

function credentialsIn({ credentials }: AwsSettings): AwsCredentialSettings {
  const { keys, container } = credentials;
  return {
    ...credentials,
    keys: keys && {
      id: locationOf(keys.id),
      secret: locationOf(keys.secret),
      sessionToken: keys.sessionToken && locationOf(keys.sessionToken),
    },
    container: container && { url: container.url, token: container.token && locationOf(container.token) },
  };
}
