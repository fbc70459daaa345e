// Detects that a seal migration has left a schedule without a snapshot that the current seal can decrypt.
import { type SealProbe, sealsOf } from "#core/sealing/replaced-keys.ts";
import { ROOT_KEY_KEY } from "#core/state/seal-keys.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { NamedSchedule } from "./schedule-record.ts";

export class SealChanges {
  readonly #store: Pick<KvReader, "get">;
  readonly #probe: SealProbe;
  /** By schedule: the seals of its last check. A check calls the KMS, so it runs once for each set. */
  readonly #checked = new Map<string, string>();

  constructor(store: Pick<KvReader, "get">, probe: SealProbe) {
    this.#store = store;
    this.#probe = probe;
  }

  /** In base64, as a snapshot would contain it now. */
  get wrappedRootKey(): string | undefined {
    return this.#store.get(ROOT_KEY_KEY)?.value.toBase64();
  }

  async needsSnapshot({ name, status: { wrappedRootKey: saved } }: NamedSchedule): Promise<boolean> {
    const current = this.#store.get(ROOT_KEY_KEY)?.value;
    if (!current || saved === undefined || saved === current.toBase64()) return false;
    const seals = sealsOf(current);
    if (this.#checked.get(name) === seals) return false;
    // During an outage, or before the rewrap, a new snapshot would be no better.
    if ((await this.#probe(Uint8Array.from(current))) !== undefined) return false;
    if ((await this.#probe(Uint8Array.fromBase64(saved))) !== undefined) return true;
    this.#checked.set(name, seals);
    return false;
  }
}
