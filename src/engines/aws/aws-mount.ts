// Per-thread mount state: IAM and STS clients that use config/root.
import { ROOT } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { type AwsApi, iamApi, queryAws, stsApi } from "#integrations/clouds/aws/aws-query.ts";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { awsMountAccount, firstReached } from "#integrations/clouds/aws/mount-account.ts";
import { staticAwsAccount } from "#integrations/clouds/aws/static-account.ts";
import type { AwsClient, KeyClients } from "#integrations/clouds/aws-user-keys.ts";
import type { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { CachedByKey } from "#sdk/framework/once-per-request.ts";
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type RootRecord, readRoot } from "./config/root-record.ts";

interface Views {
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
  readonly signal: AbortSignal;
}

export interface AwsClients extends KeyClients {
  readonly sts: AwsClient;
}

type Account = CloudAccount<AwsCredentials>;

const NO_KEYS = "config/root has no access_key and secret_key";

export class AwsMount {
  readonly context: MountContext;
  /** Cached because it tracks the clock skew to AWS. */
  readonly #account = new CachedByKey<Account>();

  constructor(context: MountContext) {
    this.context = context;
  }

  /** @throws VaultError invalid_request when config/root has no keys */
  clients({ cachedStorage, credentials, signal }: Views): AwsClients {
    const root = readRoot(cachedStorage);
    const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
    if (!root) throwInvalid(`${NO_KEYS} yet`);
    const stsApis = stsApisOf(root);
    const account = this.#account.get(JSON.stringify(current ?? [root.identity, stsApis]), () =>
      awsMountAccount({ key: current, identity: root.identity, stsApis }, NO_KEYS, this.context),
    );
    const stsBy =
      (one: Account): AwsClient =>
      (query) =>
        firstReached(stsApis, (api) => queryAws(one, api, { ...query, signal }));
    const iam = iamApi(root.region, root.iamEndpoint);
    return {
      iam: (query) => queryAws(account, iam, { ...query, signal }),
      sts: stsBy(account),
      stsWith: (key) => stsBy(staticAwsAccount(key, this.context)),
    };
  }
}

function stsApisOf(root: RootRecord): AwsApi[] {
  const first = stsApi(root.stsRegion || root.region, root.stsEndpoint);
  return [first, ...root.stsFallbacks.map(({ region, endpoint }) => stsApi(region, endpoint))];
}
