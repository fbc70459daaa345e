// Rotates the barrier's key on the leader, by age or by number of encryptions. The count is reserved in
// blocks in advance, so that it may be too high after a crash of the leader, but never too low.
import type { CoreThread } from "../state/core-thread.ts";
import type { Transaction } from "../state/transaction.ts";
import type { EncryptionCounter } from "./encryption-counter.ts";
import {
  DEFAULT_ROTATION,
  ENCRYPTION_COUNT_KEY,
  encryptionCountRecord,
  ROTATION_KEY,
  readKeyring,
  rotateKeyring,
  rotationNeed,
  rotationRecord,
} from "./rotation.ts";

/** Must be larger than the number of encryptions between two checks, since that count is lost in a crash. */
export const CHECK_INTERVAL_MS = 1000;
export const COUNT_BLOCK = 100_000;

/** Check interval while nothing is encrypted. Changing a setting is itself an encryption. */
const MAX_QUIET_MS = 60_000;
/** How often the log says that the keyring is full. */
const REMINDER_MS = 24 * 3_600_000;

export interface KeyRotationOptions extends Pick<CoreThread, "transactor" | "logTimeMs" | "logger"> {
  counter: EncryptionCounter;
}

interface Checked {
  /** Undefined: before the first check on this leader. */
  readonly term: number | undefined;
  readonly operations: number;
  /** Log time. */
  readonly atMs: number;
}

export class KeyRotation {
  readonly #options: KeyRotationOptions;
  /** The term that the counter counts; undefined when this node begins to lead. */
  #countedTerm: number | undefined;
  #checked: Checked | undefined;
  /** Log time; undefined while keys rotate as they should. */
  #remindedAtMs: number | undefined;

  constructor(options: KeyRotationOptions) {
    this.#options = options;
  }

  /**
   * To be called every CHECK_INTERVAL_MS while this node leads. @param isFirst since this node became leader:
   * another may have counted meanwhile @throws VaultError
   */
  async check(isFirst: boolean): Promise<void> {
    const { transactor, counter, logTimeMs, logger } = this.#options;
    if (isFirst) {
      this.#countedTerm = undefined;
      this.#remindedAtMs = undefined;
    }
    const operations = this.#countedTerm === undefined ? 0 : counter.of(this.#countedTerm);
    const now = { term: this.#countedTerm, operations, atMs: logTimeMs() };
    if (this.#isQuiet(now)) return;
    const { result } = await transactor.run((transaction) => this.#decide(transaction));
    const { need, term } = result;
    this.#checked = need === "due" ? undefined : now;
    if (need === "due") logger.info("rotated the barrier key", { term: term + 1 });
    if (need === "withheld") this.#remind(term, now.atMs);
    else this.#remindedAtMs = undefined;
  }

  #remind(term: number, atMs: number): void {
    if (this.#remindedAtMs !== undefined && atMs < this.#remindedAtMs + REMINDER_MS) return;
    this.#remindedAtMs = atMs;
    this.#options.logger.warn(
      "the barrier key is due for rotation but was not rotated: the keyring's remaining slots are " +
        "reserved for keys that reach the cipher's limit. To stop this message, raise interval or " +
        "max_operations in sys/rotate/config",
      { keys: term },
    );
  }

  #isQuiet({ term, operations, atMs }: Checked): boolean {
    const checked = this.#checked;
    if (checked === undefined || term === undefined || term !== checked.term) return false;
    // A restore can set log time back.
    return operations === checked.operations && Math.abs(atMs - checked.atMs) < MAX_QUIET_MS;
  }

  /** Rotates the key if it is due. */
  #decide(transaction: Transaction): { need: ReturnType<typeof rotationNeed>; term: number } {
    const { term, installedAtMs } = activeTerm(transaction);
    const stored = transaction.read(encryptionCountRecord, ENCRYPTION_COUNT_KEY);
    const reserved = stored?.term === term ? stored.reserved : 0;
    const { counter } = this.#options;
    if (this.#countedTerm !== term) counter.beginTerm(term, reserved);
    this.#countedTerm = term;
    const operations = counter.of(term);
    const config = transaction.read(rotationRecord, ROTATION_KEY) ?? DEFAULT_ROTATION;
    const need = rotationNeed(config, { term, installedAtMs, operations }, transaction.nowMs);
    if (need === "due") rotateKeyring(transaction);
    else if (operations + COUNT_BLOCK / 2 > reserved) {
      const ahead = { term, reserved: operations + COUNT_BLOCK };
      transaction.write(encryptionCountRecord, ENCRYPTION_COUNT_KEY, ahead);
    }
    return { need, term };
  }
}

function activeTerm(transaction: Transaction): { term: number; installedAtMs: number } {
  const keyring = readKeyring(transaction);
  const { term, installedAtMs } = keyring.active;
  keyring.wipe();
  return { term, installedAtMs };
}
