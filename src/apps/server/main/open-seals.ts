import type { NamedSeal, SealOptions } from "#config/seal.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { SealMember } from "#seals/seal.ts";
import { openSealOf } from "#seals/seal-types.ts";
import { cloudContext } from "../cloud-context.ts";
import { systemClock } from "../system-clock.ts";
import { tokenModules } from "../token-modules.ts";

export interface OpenedSeal extends SealMember {
  /** SIGHUP: applies the settings that may change while the seal is open. */
  reload(options: SealOptions): void;
  /** The remaining TTL of the seal's token; `undefined` if it is unlimited or unknown. */
  tokenTtlSeconds(): number | undefined;
}

/** Only seals that unseal automatically. */
export type OpenedSeals = Readonly<Awaited<ReturnType<typeof openSeals>>>;

/** @throws SealSettingError */
export async function openSeals(
  { seals, formerSeals }: Pick<ServerConfig, "seals" | "formerSeals">,
  logger: Logger,
) {
  const openAll = (named: readonly NamedSeal[], ownLogger: Logger): Promise<OpenedSeal[]> =>
    Promise.all(
      named.filter(({ options }) => options.type !== "shamir").map((seal) => openSeal(seal, ownLogger)),
    );
  return {
    seals: await openAll(seals, logger),
    /** Those marked as disabled. Keys that they wrapped are wrapped again by the others. */
    formerSeals: await openAll(formerSeals, logger.named("previous")),
  };
}

/** Opens an auto-unseal seal. @throws SealSettingError */
export async function openSeal({ name, options }: NamedSeal, logger: Logger): Promise<OpenedSeal> {
  if (options.type === "shamir") throw new TypeError("this seal is unsealed manually with key shares");
  const seal = await openSealOf(options, {
    ...cloudContext(),
    clock: systemClock,
    tokens: tokenModules,
    logger: logger.named(`seal.${options.type}`),
  });
  return {
    name,
    seal,
    reload: (changed) => {
      if (changed.type === options.type) seal.reload?.(changed);
    },
    tokenTtlSeconds: () => seal.tokenTtlSeconds,
  };
}
