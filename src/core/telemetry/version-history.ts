// sys/version-history: the versions that this cluster has run. A leader records its version when it first
// leads with it.
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { systemPath, systemReads } from "../model/system-path.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Transactor } from "../state/transactor.ts";

interface RunVersion {
  /** The version as clients see it. */
  version: string;
  buildDate: string;
}

interface Installed extends RunVersion {
  installedAtMs: number;
}

const HISTORY_KEY = clusterKey("core", "version-history");
const historyRecord = jsonRecord<{ versions: readonly Installed[] }>("version-history", 1);
/** The oldest versions are dropped. */
const MAX_VERSIONS = 1000;

/** Records the version unless it is already in the history. @throws VaultError */
export async function noteVersion(transactor: Transactor, running: RunVersion): Promise<void> {
  await transactor.run((transaction: Transaction) => {
    const versions = transaction.read(historyRecord, HISTORY_KEY)?.versions ?? [];
    if (versions.some(({ version }) => version === running.version)) return;
    const noted = [...versions, { ...running, installedAtMs: transaction.nowMs }].slice(-MAX_VERSIONS);
    transaction.write(historyRecord, HISTORY_KEY, { versions: noted });
  });
}

export function versionHistoryPath(cache: StateCache): AnyPath<unknown> {
  return systemPath({
    pattern: "version-history",
    summary: "The versions that this cluster has run.",
    operations: {
      list: systemReads(() => {
        const versions = cache.read(historyRecord, HISTORY_KEY).value?.versions ?? [];
        return { data: { keys: versions.map(({ version }) => version), key_info: described(versions) } };
      }),
    },
  });
}

function described(versions: readonly Installed[]) {
  const entries = versions.map(({ version, buildDate, installedAtMs }, at) => [
    version,
    {
      build_date: buildDate,
      previous_version: versions[at - 1]?.version ?? null,
      timestamp_installed: formatRfc3339(installedAtMs),
    },
  ]);
  return Object.fromEntries(entries);
}
