// Keeps asking removed members of other sites for their lineage. A DR secondary that was removed during a
// partition may have failed over since, and may no longer call, or no longer recognize, this node.
import type { KvReader } from "#storage/kv-store.ts";
import { MEMBER_PREFIX, type Member, memberRecord } from "./member.ts";

export interface FormerMembersOptions {
  readonly site: string;
  readonly store: () => Pick<KvReader, "entries">;
  /** Index of the last membership change. */
  readonly membersIndex: () => number;
  readonly current: () => Iterable<Member>;
  readonly ask: (member: Member) => Promise<void>;
  readonly wallMs: () => number;
}

const ASK_MS = 3000;
const REMEMBERED_MS = 30 * 86_400_000;
const MAX_ASKED = 16;
const PAGE_RECORDS = 1000;

export class FormerMembers {
  readonly #options: FormerMembersOptions;
  #loaded = { index: -1, removed: [] as readonly Member[] };
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: FormerMembersOptions) {
    this.#options = options;
  }

  /** @param nowMs monotonic */
  tick(nowMs: number): void {
    if (nowMs - this.#askedAtMs < ASK_MS) return;
    this.#askedAtMs = nowMs;
    // Reading fails while the state is being replaced. The next round tries again.
    this.askAll().catch(() => {});
  }

  async askAll(): Promise<void> {
    const { membersIndex, current, ask, wallMs } = this.#options;
    const index = membersIndex();
    if (index !== this.#loaded.index) this.#loaded = { index, removed: await this.#load() };
    const taken = new Set(Array.from(current(), ({ clusterAddr }) => clusterAddr));
    const due = this.#loaded.removed.filter(
      ({ clusterAddr, removedAtMs = 0 }) => !taken.has(clusterAddr) && wallMs() - removedAtMs < REMEMBERED_MS,
    );
    await Promise.all(due.slice(0, MAX_ASKED).map(ask));
  }

  /** The most recently removed first. */
  async #load(): Promise<Member[]> {
    const { store, site } = this.#options;
    const removed: Member[] = [];
    for (let after: string | undefined; ;) {
      const records = await store().entries({ prefix: MEMBER_PREFIX, after, limit: PAGE_RECORDS });
      const members = records.map(([, { value }]) => memberRecord.decode(value));
      removed.push(...members.filter((one) => one.removedAtMs !== undefined && (one.site ?? site) !== site));
      after = records.at(-1)?.[0];
      if (records.length < PAGE_RECORDS)
        return removed.sort((a, b) => (b.removedAtMs ?? 0) - (a.removedAtMs ?? 0));
    }
  }
}
