// The static seal, as safe as the place that stores its key (a Kubernetes Secret, a private file). To rotate,
// configure a new key and keep the old one as the previous key until the stored blobs are rewrapped.
import { utf8Text } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import { LocalSeal, type SealKey } from "./local-seal.ts";
import { type Seal, type SealKind, SealSettingError } from "./seal.ts";
import { type KeySources, nodeKeySources, readStaticKey } from "./static-key.ts";
import type { StaticSettings } from "./static-settings.ts";

export const STATIC: SealKind = { type: "static", unsealsBy: "itself" };

/** The settings of a `seal "static"` block, as they were written. */
export interface StaticSealSettings {
  readonly currentKeyId?: string | undefined;
  readonly currentKey?: string | undefined;
  readonly previousKeyId?: string | undefined;
  readonly previousKey?: string | undefined;
}

export interface StaticSealDependencies {
  readonly sources: KeySources;
  /** A warning for the operator about a setting that works. */
  readonly onWarning: (warning: string) => void;
}

/** Printable ASCII: names appear in stored blobs and in log lines. */
const KEY_ID = /^[\x20-\x7e]{1,256}$/;

/** @throws SealSettingError */
export function openStaticSeal(settings: StaticSealSettings, dependencies: StaticSealDependencies): Seal {
  const current = readKey("current", settings.currentKeyId, settings.currentKey, dependencies);
  if (!current) throw new SealSettingError("current_key", "is missing");
  const previous = readKey("previous", settings.previousKeyId, settings.previousKey, dependencies);
  if (!previous) return new LocalSeal(STATIC, [current]);
  if (previous.id !== current.id) return new LocalSeal(STATIC, [current, previous]);
  const isSame = equalSecrets(previous.key.reveal(), current.key.reveal());
  previous.key.wipe();
  if (isSame) return new LocalSeal(STATIC, [current]);
  current.key.wipe();
  throw new SealSettingError("previous_key_id", "is the same as current_key_id but names a different key");
}

/** As configured. @throws SealSettingError */
export function openConfigured({ current, previous }: StaticSettings, logger: Logger): Seal {
  return openStaticSeal(
    {
      currentKeyId: current.id,
      currentKey: textOf(current.key),
      ...(previous && { previousKeyId: previous.id, previousKey: textOf(previous.key) }),
    },
    { sources: nodeKeySources(process.env), onWarning: (warning) => logger.warn(warning) },
  );
}

export function textOf(location: SecretLocation): string {
  return location.kind === "file" ? `file://${location.path}` : utf8Text(location.secret.reveal());
}

/** `undefined` when neither the name nor the key is set. */
function readKey(
  which: "current" | "previous",
  id: string | undefined,
  text: string | undefined,
  { sources, onWarning }: StaticSealDependencies,
): SealKey | undefined {
  if (!id && !text) return undefined;
  if (!id) throw new SealSettingError(`${which}_key_id`, "is missing: each key requires its own ID");
  if (!KEY_ID.test(id))
    throw new SealSettingError(`${which}_key_id`, "is not 1 to 256 printable ASCII characters");
  if (!text) throw new SealSettingError(`${which}_key`, "is missing although its ID is set");
  return { id, key: readStaticKey({ setting: `${which}_key`, text }, sources, onWarning) };
}
