// Opens a snapshot's root key with the configured seals or with unseal keys.
import { openSeals } from "#apps/server/main/open-seals.ts";
import { pause } from "#apps/server/system-clock.ts";
import { loadConfigHere } from "#config/load-config.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import { decodeKeyText } from "#seals/key-text.ts";
import type { Seal } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { openShamirSeal } from "#seals/shamir-seal.ts";

export interface ConfiguredSeals {
  /** @throws Error if no auto-unseal is configured */
  readonly seal: () => Promise<Seal>;
  readonly snapshotFolder: string | undefined;
}

/** @param paths of `-config`; none: only unseal keys open a snapshot. @throws Error with the first fault */
export function configuredSeals(
  paths: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): ConfiguredSeals {
  if (paths.length === 0 && !environment.VAULT_CONFIG_PATH)
    return {
      seal: async () => noSeal("pass the server's configuration with -config"),
      snapshotFolder: undefined,
    };
  const { config, errors } = loadConfigHere({ paths, environment });
  const [fault] = errors;
  if (!config) throw new Error(fault ? formatProblem(fault) : "the configuration cannot be read");
  const seal = async (): Promise<Seal> => {
    const { seals, formerSeals } = await openSeals(config, SILENT_LOGGER);
    const all = [...seals, ...formerSeals];
    return all.length > 0 ? new SealSet(all, pause) : noSeal("the configuration has no such seal");
  };
  return { seal, snapshotFolder: config.node.snapshotFolder };
}

/** @throws Error when they do not fit together */
export function sealOfKeys(keys: readonly string[]): Seal {
  const opening = openShamirSeal(keys.map((key) => decodeKeyText(pastedKey(key))));
  if (opening.kind === "opened") return opening.seal;
  throw new Error(`the unseal keys do not belong together: ${opening.reason}`);
}

function noSeal(advice: string): never {
  throw new Error(`the snapshot uses auto-unseal: ${advice}`);
}
