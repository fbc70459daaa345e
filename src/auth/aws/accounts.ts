// The identities that call IAM and EC2: the mount's, or a role in another account. Both cache credentials.

import { stsApi } from "#integrations/clouds/aws/aws-query.ts";
import type { AwsCredentials } from "#integrations/clouds/aws/aws-request.ts";
import {
  type AssumedRole,
  awsMountAccount,
  type MountCredentials,
  roleAccount,
} from "#integrations/clouds/aws/mount-account.ts";
import type { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { homeOf } from "#lib/base/aws-partitions.ts";
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { CachedByKey } from "#sdk/framework/once-per-request.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";

type Account = CloudAccount<AwsCredentials>;

interface Settings extends Pick<MountCredentials, "key"> {
  readonly config: {
    readonly identity?: MountCredentials["identity"];
    readonly stsRegion: string;
    readonly stsEndpoint: string;
  };
  readonly roleIn: (account: string) => AssumedRole | undefined;
}

interface Kept {
  readonly own: Account;
  /** By role. */
  readonly roles: BoundedCache<string, Account>;
}

const MAX_ROLES = 1000;

export class Accounts {
  readonly #context: MountContext;
  readonly #kept = new CachedByKey<Kept>();

  constructor(context: MountContext) {
    this.#context = context;
  }

  /** @param id the target account. @throws VaultError if the server has no credentials for mounts */
  find({ config, key, roleIn }: Settings, id: string): Account {
    const context = this.#context;
    const { identity, stsRegion, stsEndpoint } = config;
    const network = context.ownIdentity.awsEnvironment?.();
    const stsFor = (arn = "") => stsApi(stsRegion || homeOf(arn), stsEndpoint, network);
    const stsApis = [stsFor(identity?.roleArn)];
    const { own, roles } = this.#kept.get(JSON.stringify([key, identity, stsApis]), () => ({
      own: awsMountAccount({ key, identity, stsApis }, "config/client has no access_key", context),
      roles: new BoundedCache(MAX_ROLES),
    }));
    const role = roleIn(id);
    if (!role) return own;
    const name = JSON.stringify(role);
    const known = roles.get(name);
    if (known) return known;
    const made = roleAccount(own, role, { sts: stsFor(role.arn), context });
    roles.set(name, made);
    return made;
  }
}
