// Which settings a reload (SIGHUP) has changed, and which of them need a restart.
import { type Setting, type Settings, sameSetting } from "#lib/config-reader/read-context.ts";

export interface SettingChanges {
  /** Paths of settings such as `log_level` or `listener[0].tls_cert_file`, in order. */
  readonly applied: readonly string[];
  readonly needsRestart: readonly string[];
}

export function settingChanges(before: Settings, after: Settings): SettingChanges {
  const applied: string[] = [];
  const needsRestart: string[] = [];
  const moved = changedSeals(before, after);
  for (const path of [...new Set([...before.keys(), ...after.keys()])].sort()) {
    const was = before.get(path);
    const is = after.get(path);
    const rule = (is ?? was)?.rule;
    if (rule === undefined || rule.use !== "used" || isSame(was, is)) continue;
    if (rule.reloads === true || moved.has(sealOf(path))) applied.push(path);
    else needsRestart.push(path);
  }
  return { applied, needsRestart };
}

/** Seals that a reload adds or removes. At least one must stay. */
function changedSeals(before: Settings, after: Settings): ReadonlySet<string | undefined> {
  const was = new Set([...before.keys()].map(sealOf).filter((seal) => seal !== undefined));
  const is = new Set([...after.keys()].map(sealOf).filter((seal) => seal !== undefined));
  return was.isDisjointFrom(is) ? new Set() : was.symmetricDifference(is);
}

/** The block that a setting belongs to: `seal[0]`. */
function sealOf(path: string): string | undefined {
  return /^seal\[[^\]]*\]/.exec(path)?.[0];
}

function isSame(was: Setting | undefined, is: Setting | undefined): boolean {
  return was !== undefined && is !== undefined && sameSetting(was.value, is.value);
}
