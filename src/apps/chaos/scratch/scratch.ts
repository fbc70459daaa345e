// Creates and deletes a run's scratch space, and deletes those of crashed runs. A running run writes a
// heartbeat. A space counts as abandoned if its heartbeat stands still while ours advances, so no clock is
// compared and an outage of the cluster does not count.
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { ChaosError } from "../chaos-error.ts";
import { every, pause } from "../pause.ts";
import { dataOf, failure, type Request, type Requester } from "../requester.ts";
import {
  AUTH_METHODS,
  createEntry,
  deleteOwned,
  hasMounts,
  listOwned,
  MOUNTS,
  NAMESPACES,
  PREFIX,
  type ScratchKindName,
  type Space,
  spaceOf,
  type Table,
} from "./scratch-kind.ts";

export interface ScratchOptions {
  readonly requester: Requester;
  readonly kind: ScratchKindName;
  readonly say: (line: string) => void;
  readonly heartbeatMs?: number | undefined;
}

const HEARTBEAT_MS = 2000;
/** With the default interval, longer than a request's timeout. */
const SILENT_BEATS = 8;
/** The longest wait for those beats, in intervals. */
const MAX_WAITED_BEATS = 30;

export class Scratch {
  readonly name = PREFIX + randomBytes(8).toHex();
  readonly space: Space;
  readonly #options: ScratchOptions;
  readonly #heartbeatMs: number;
  /** In the order of deletion. */
  readonly #tables: readonly [Table, ...Table[]];
  readonly #stopped = new AbortController();
  /** The heartbeats of other runs when this one started. */
  readonly #others = new Map<string, unknown>();
  #beating: Promise<void> | undefined;
  #beats = 0;
  #mayExist = false;

  constructor(options: ScratchOptions) {
    this.#options = options;
    this.#heartbeatMs = options.heartbeatMs ?? HEARTBEAT_MS;
    this.#tables = options.kind === "namespace" ? [NAMESPACES] : [AUTH_METHODS, MOUNTS];
    this.space = this.#spaceOf(this.name);
  }

  /** @throws ChaosError */
  async create(): Promise<void> {
    const { requester } = this.#options;
    const { namespace, mount, isIsolated } = this.space;
    for (const table of this.#tables)
      for (const name of await listOwned(requester, table))
        this.#others.set(name, await this.#heartbeatOf(name));
    this.#mayExist = true;
    if (isIsolated)
      await createEntry(requester, NAMESPACES, { name: this.name, namespace: requester.namespace });
    await createEntry(requester, MOUNTS, { name: mount, namespace });
    const beat = heartbeat(this.space);
    // Vault rejects requests while it prepares a new KV v2 mount.
    const first = await requester.retry(beat, ({ status }) => status !== 400 && status !== 404);
    if (first.status !== 200) throw failure(beat, first);
    this.#beating = every(this.#heartbeatMs, this.#stopped.signal, async (turn) => {
      // Exempt from the queue, where it could wait long enough for this run to look abandoned.
      void requester.reserve(1);
      if ((await requester.sendNow(turn, beat)).status === 200) this.#beats++;
    });
    await createEntry(requester, AUTH_METHODS, { name: mount, namespace });
    // Reusing secret IDs on purpose would lock the role.
    const json = { user_lockout_config: { lockout_disable: true } };
    await requester.require({ method: "POST", path: `sys/auth/${mount}/tune`, json, namespace });
  }

  /** False if it, or one of its mounts, was deleted during the run. */
  async exists(): Promise<boolean> {
    const { requester } = this.#options;
    const isListed = (await listOwned(requester, this.#tables[0])).includes(this.name);
    return isListed && (await hasMounts(requester, this.space));
  }

  /** Call before `remove`, since it needs this run's heartbeat. @throws ChaosError */
  async removeAbandoned(signal: AbortSignal): Promise<void> {
    const { say } = this.#options;
    for (let waited = 0; this.#others.size > 0 && !signal.aborted; waited++) {
      const isDecided = this.#beats >= SILENT_BEATS;
      for (const [name, before] of this.#others) {
        if ((await this.#heartbeatOf(name)) !== before) this.#others.delete(name);
        else if (isDecided)
          await this.#delete(name).then(() => say(`Deleted ${name}, which an earlier run left`));
      }
      if (isDecided || this.#others.size === 0 || waited > MAX_WAITED_BEATS) return;
      if (waited === 0) say("Checking whether the scratch space of another run is still in use");
      await pause(this.#heartbeatMs, signal);
    }
  }

  /** @throws ChaosError */
  async remove(): Promise<void> {
    this.#stopped.abort();
    await this.#beating;
    if (!this.#mayExist) return;
    await this.#delete(this.name).catch((error: unknown) => {
      if (!(error instanceof ChaosError)) throw error;
      throw new ChaosError(`could not delete ${this.name}; the next run will try again: ${error.message}`);
    });
  }

  async #delete(name: string): Promise<void> {
    const { requester, say } = this.#options;
    const onSlow = (): void => say(`Still deleting ${name}, which can take minutes after a long run`);
    for (const table of this.#tables) await deleteOwned(requester, table, name, onSlow);
  }

  async #heartbeatOf(name: string): Promise<unknown> {
    const { mount, namespace } = this.#spaceOf(name);
    const request = { method: "GET", path: `${mount}/metadata/heartbeat`, namespace };
    return dataOf(await this.#options.requester.require(request, 400, 404)).current_version;
  }

  #spaceOf(name: string): Space {
    return spaceOf(this.#options.kind, this.#options.requester.namespace, name);
  }
}

function heartbeat({ mount, namespace }: Space): Request {
  return { method: "POST", path: `${mount}/data/heartbeat`, json: { data: { running: true } }, namespace };
}
