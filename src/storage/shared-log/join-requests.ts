// Requests of new nodes: to join the cluster, or to get the whole state, where they cannot read the log. They
// are left in the store, since the members do not know these nodes yet.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { numberName, type SharedStore } from "./shared-store.ts";

export interface JoinRequest {
  readonly id: number;
  /** Not trusted: everyone with access to the store can write it. */
  readonly application: Uint8Array;
}

const FOLDER = "node/";
const MAX_AT_ONCE = 16;

export class JoinRequests {
  readonly #store: SharedStore;

  readonly #onStateWanted: () => void;

  constructor(store: SharedStore, onStateWanted: () => void) {
    this.#store = store;
    this.#onStateWanted = onStateWanted;
  }

  async submit({ id, application }: JoinRequest): Promise<void> {
    await this.#store.put(FOLDER + numberName(id), application);
  }

  /** Asks the leader to write its whole state. */
  requestState(id: number): Promise<void> {
    return this.submit({ id, application: EMPTY_BYTES });
  }

  async list(): Promise<readonly JoinRequest[]> {
    const records = await this.#store.list({ after: FOLDER, before: `${FOLDER}~` }, MAX_AT_ONCE);
    const all = records.map(({ key, value }) => ({
      id: Number.parseInt(key.slice(FOLDER.length), 16),
      application: value,
    }));
    const requests = all.filter(({ application }) => application.length > 0);
    if (requests.length < all.length) this.#onStateWanted();
    for (const { id, application } of all) if (application.length === 0) await this.remove(id);
    return requests;
  }

  /** Removes a request that the leader has handled. */
  async remove(id: number): Promise<void> {
    await this.#store.remove({ after: FOLDER + numberName(id - 1), before: FOLDER + numberName(id + 1) });
  }
}
