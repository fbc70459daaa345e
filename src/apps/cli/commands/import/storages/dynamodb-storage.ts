// `storage "dynamodb"`: an item for each entry, with its folder as `Path` and its name as `Key`
// (https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_Scan.html).
import { awsCredentialSource } from "#integrations/clouds/aws/aws-credentials.ts";
import {
  type AwsCredentials,
  awsRejection,
  endpointOf,
  signedRequest,
} from "#integrations/clouds/aws/aws-request.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { DYNAMODB_STORAGE, readDynamodb } from "#physical/dynamodb/dynamodb-settings.ts";
import { ListingProgress } from "#physical/objects/listing.ts";
import { withLostSlash } from "#sdk/vault-format/lost-slash.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { CloudService } from "./cloud-service.ts";
import { readSettings, type StorageAccess, stillRuns } from "./storage-settings.ts";

interface Item {
  readonly Path: { readonly S: string };
  readonly Key: { readonly S: string };
  /** Absent for a folder. */
  readonly Value?: { readonly B?: string };
  /** Lock expiry in Unix nanoseconds. */
  readonly Expires?: { readonly N: string };
}

interface Page {
  readonly Items?: readonly Item[];
  readonly LastEvaluatedKey?: object;
}

/** The `Path` of top-level records. */
const TOP = " ";

export async function* dynamodbEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const { endpoint, region, table, credentials } = readSettings(access, DYNAMODB_STORAGE, readDynamodb);
  const scope = { service: "dynamodb", region };
  const url = endpoint ?? endpointOf(scope);
  using service = new CloudService<AwsCredentials>(access, (context) =>
    awsCredentialSource(credentials, () => region, context),
  );
  const headers = {
    "Content-Type": "application/x-amz-json-1.0",
    "X-Amz-Target": "DynamoDB_20120810.Scan",
  };
  const progress = new ListingProgress("DynamoDB");
  let ExclusiveStartKey: object | undefined;
  do {
    const input = JSON.stringify({ TableName: table, ConsistentRead: true, ExclusiveStartKey });
    const bytes = await service.call((keys) => ({
      request: (nowMs) =>
        signedRequest({ method: "POST", url, headers, body: utf8(input) }, scope, keys, nowMs),
      rejectionOf: (response) => awsRejection(`DynamoDB at ${new URL(url).host}`, response),
      isRepeatable: true,
    }));
    const page: Page = JSON.parse(utf8Text(bytes));
    for (const { Path, Key, Value, Expires } of page.Items ?? []) {
      if (Expires) {
        if (Number(Expires.N) / 1e6 > Date.now()) access.warn(stillRuns("DynamoDB"));
      } else if (Value?.B !== undefined) {
        yield { key: keyOfItem(Path.S, Key.S), value: Buffer.from(Value.B, "base64") };
      }
    }
    ExclusiveStartKey = page.LastEvaluatedKey;
    if (ExclusiveStartKey) progress.follow(JSON.stringify(ExclusiveStartKey), page.Items?.length ?? 0);
  } while (ExclusiveStartKey);
}

/** Of a key with a trailing slash, Vault stores the last segment in both attributes. */
export function keyOfItem(path: string, name: string): string {
  if (path === TOP) return name;
  const withSlash = withLostSlash(path);
  return withSlash.endsWith(`/${name}/`) ? withSlash : withLostSlash(`${path}/${name}`);
}
