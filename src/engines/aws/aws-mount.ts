// Per-thread mount state: IAM and STS clients that use config/root.
import { ROOT } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { type AwsApi, iamApi, queryAws, stsApi } from "#integrations/clouds/aws/aws-query.ts";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import { awsMountAccount, firstReached } from "#integrations/clouds/aws/mount-account.ts";
import { staticAwsAccount } from "#integrations/clouds/aws/static-account.ts";
import type { AwsClient, KeyClients } from "#integrations/clouds/aws-user-keys.ts";
import type { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { CachedByKey } from "#sdk/framework/once-per-request.ts";
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { AwsNetwork } from "#sdk/logical/own-cloud-identity.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { NEW_ROOT, type RootRecord, readRoot } from "./config/root-record.ts";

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

  /** @throws VaultError invalid_request when neither config/root nor the server has keys */
  clients({ cachedStorage, credentials, signal }: Views): AwsClients {
    const root = readRoot(cachedStorage) ?? NEW_ROOT;
    const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
    const environment = this.context.ownIdentity.awsEnvironment?.() ?? {};
    // The mount's own key or role may belong to another partition than the server.
    const defaultRegion = (!current && !root.identity && root.usesServerRegion && environment.region) || "";
    const stsApis = stsApisOf(root, defaultRegion, environment);
    const account = this.#account.get(JSON.stringify(current ?? [root.identity, stsApis]), () =>
      awsMountAccount({ key: current, identity: root.identity, stsApis }, NO_KEYS, this.context),
    );
    const stsBy =
      (one: Account): AwsClient =>
      (query) =>
        firstReached(stsApis, (api) => queryAws(one, api, { ...query, signal }));
    const iam = iamApi(root.region || defaultRegion, root.iamEndpoint, environment);
    return {
      iam: (query) => queryAws(account, iam, { ...query, signal }),
      sts: stsBy(account),
      stsWith: (key) => stsBy(staticAwsAccount(key, this.context)),
    };
  }
}

function stsApisOf(root: RootRecord, defaultRegion: string, network: AwsNetwork): AwsApi[] {
  // A configured endpoint, such as the global one, need not accept signatures for the server's region.
  const firstRegion = root.stsRegion || root.region || (root.stsEndpoint ? "" : defaultRegion);
  const first = stsApi(firstRegion, root.stsEndpoint, network);
  return [first, ...root.stsFallbacks.map(({ region, endpoint }) => stsApi(region, endpoint, network))];
}
