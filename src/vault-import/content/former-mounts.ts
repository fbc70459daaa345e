// The old server's mounts at the time of the last import, for comparison with the present ones.
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { NamespaceRecord } from "#core/state/namespace-record.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { type VaultMount, vaultMounts } from "./imported-mounts.ts";

export class FormerMounts {
  readonly #mounts: ReadonlyMap<string, VaultMount>;

  /** Otherwise every mount counts as changed. */
  readonly isIncremental: boolean;

  private constructor(mounts: readonly VaultMount[], isIncremental: boolean) {
    this.#mounts = new Map(mounts.map((mount) => [mount.entry.uuid, mount]));
    this.isIncremental = isIncremental;
  }

  static async of(
    { before, isIncremental }: StoredVault,
    namespace?: NamespaceRecord,
  ): Promise<FormerMounts> {
    return new FormerMounts(before ? await vaultMounts(before, namespace) : [], isIncremental);
  }

  get({ uuid }: MountEntry): MountEntry | undefined {
    return this.#mounts.get(uuid)?.entry;
  }

  /** Whether path, description, options and limits are the same. */
  hasTable(entry: MountEntry): boolean {
    return this.isIncremental && JSON.stringify(this.get(entry)) === JSON.stringify(entry);
  }

  /** Whether the last import has already skipped this field of the mount's entry. */
  hasUnknownField({ entry }: VaultMount, field: string): boolean {
    return this.isIncremental && this.#mounts.get(entry.uuid)?.unknownFields.includes(field) === true;
  }

  /** Whether its data has the same format, so that single entries can be compared. */
  isSame({ entry, backendUuid }: VaultMount): boolean {
    const former = this.#mounts.get(entry.uuid);
    return former?.backendUuid === backendUuid && former.entry.options?.version === entry.options?.version;
  }

  /** Those that are not among `mounts`. */
  without(mounts: readonly VaultMount[]): VaultMount[] {
    const present = new Set(mounts.map(({ entry }) => entry.uuid));
    return [...this.#mounts.values()].filter(({ entry }) => !present.has(entry.uuid));
  }
}
