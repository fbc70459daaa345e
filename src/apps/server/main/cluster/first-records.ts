// Creates the first records of a new cluster, for sys/init and -dev.
import type { OwnMembership } from "#cluster/membership/own-membership.ts";
import { storeDeclaredSalts } from "#core/audit/declared-salts.ts";
import type { DeviceRequest } from "#core/audit/device-record.ts";
import { writeFirstMounts } from "#core/mounts/namespaces/first-mounts.ts";
import { writeNewMount } from "#core/mounts/write-mount.ts";
import { writeDefaultPolicy } from "#core/policies/policy-store.ts";
import type { InitRequest } from "#core/sealing/init-request.ts";
import { type Initialization, initialize, type Seed } from "#core/sealing/initialize.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import { alreadyInitialized } from "#core/sealing/seal-paths.ts";
import { SELF_INIT_KEY, type SelfInitProgress, selfInitRecord } from "#core/sealing/self-init-record.ts";
import { seedTokens } from "#core/tokens/token-issuer.ts";
import type { Logger } from "#lib/base/logger.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { Seal } from "#seals/seal.ts";

const seedMounts: Seed = (transaction) => writeFirstMounts(transaction, ROOT_NAMESPACE);

const seedPolicies: Seed = (transaction) => writeDefaultPolicy(transaction, ROOT_NAMESPACE);

const SEEDS: readonly Seed[] = [seedMounts, seedPolicies];

/** `-dev` also has a kv engine at `secret/`. */
export function seedDevKv(version: "1" | "2"): Seed {
  return (transaction) => {
    const options = { version };
    const description = "key/value secret storage";
    writeNewMount(transaction, ROOT_NAMESPACE, {
      path: "secret/",
      kind: "secret",
      type: "kv",
      options,
      description,
    });
  };
}

export interface FirstRecordsOptions {
  readonly membership: OwnMembership;
  readonly sealManager: SealManager;
  /** The configured seal, if it unseals automatically. */
  readonly seal: Seal | undefined;
  readonly clusterName: string | undefined;
  /** The configured audit devices, which audit the first request already. */
  readonly auditDevices: readonly DeviceRequest[];
  readonly logTimeMs: () => number;
  readonly logger: Logger;
}

export interface FirstRecordsAdditions {
  readonly rootTokenId?: string | undefined;
  readonly seeds?: readonly Seed[];
  /** Stores the root token for the declared requests. */
  readonly selfInit?: Pick<SelfInitProgress, "keepsRootToken"> | undefined;
}

export class FirstRecords {
  readonly #options: FirstRecordsOptions;

  constructor(options: FirstRecordsOptions) {
    this.#options = options;
  }

  /** Creates the cluster and its records, which a request thread stores. @throws VaultError */
  async prepare(request: InitRequest, additions: FirstRecordsAdditions = {}): Promise<Initialization> {
    const { membership, sealManager, seal, clusterName, auditDevices, logTimeMs } = this.#options;
    if (sealManager.config() || sealManager.isJoining || membership.isJoining) throw alreadyInitialized();
    await membership.begin();
    return initialize({
      request,
      seal,
      clusterName,
      nowMs: logTimeMs(),
      seeds: [
        ...SEEDS,
        (transaction) => membership.seed(transaction),
        (transaction) => storeDeclaredSalts(transaction, auditDevices, secureRandom),
        ...(additions.seeds ?? []),
      ],
      seedRootToken: (transaction) => {
        const rootToken = seedTokens(transaction, additions.rootTokenId);
        if (additions.selfInit)
          transaction.write(selfInitRecord, SELF_INIT_KEY, {
            ...additions.selfInit,
            rootToken,
            finished: [],
          });
        return rootToken;
      },
    });
  }

  /** Called once the records are stored. */
  async committed(): Promise<void> {
    this.#options.logger.info("initialized the cluster");
    await this.#options.sealManager.unsealItself();
  }
}
