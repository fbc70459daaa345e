// Resolves members' host names. A lookup cannot be canceled and occupies a thread of libuv's pool, so each
// name has at most one in progress, and a late answer serves the next caller.
import { ADDRCONFIG, promises as dns } from "node:dns";

export type Lookup = (host: string) => Promise<readonly string[]>;

export type LookupResult =
  | { readonly kind: "found"; readonly addresses: readonly string[] }
  /** `unknown`: the name does not exist. `unanswered`: the name servers are slow or failing. */
  | { readonly kind: "unknown" | "unanswered"; readonly reason: string };

interface Name {
  result: LookupResult;
  /** Of the newest lookup. */
  startedAtMs: number;
  done: Promise<void>;
  nextAtMs: number;
}

const MAX_ADDRESSES = 8;
/** A lookup that takes longer is followed by an equally long pause, which leaves the pool to the seal. */
const SLOW_MS = 1000;

async function systemLookup(host: string): Promise<string[]> {
  return (await dns.lookup(host, { all: true, hints: ADDRCONFIG })).map(({ address }) => address);
}

export class HostLookups {
  readonly #lookup: Lookup;
  readonly #names = new Map<string, Name>();

  constructor(lookup: Lookup = systemLookup) {
    this.#lookup = lookup;
  }

  /** @param waitMs counted from the start of the lookup. @returns its result, or else the previous one */
  async resolve(host: string, waitMs: number): Promise<LookupResult> {
    const name: Name = this.#names.get(host) ?? {
      result: { kind: "unanswered", reason: `the DNS lookup of ${host} has not finished` },
      startedAtMs: 0,
      done: Promise.resolve(),
      nextAtMs: 0,
    };
    this.#names.set(host, name);
    if (performance.now() >= name.nextAtMs) name.done = this.#refresh(host, name);
    const leftMs = name.startedAtMs + waitMs - performance.now();
    if (leftMs <= 0) return name.result;
    const late = Promise.withResolvers<void>();
    const timer = setTimeout(late.resolve, leftMs);
    await Promise.race([name.done, late.promise]);
    clearTimeout(timer);
    return name.result;
  }

  forgetAllBut(hosts: ReadonlySet<string>): void {
    for (const host of this.#names.keys()) if (!hosts.has(host)) this.#names.delete(host);
  }

  async #refresh(host: string, name: Name): Promise<void> {
    name.startedAtMs = performance.now();
    name.nextAtMs = Number.POSITIVE_INFINITY;
    try {
      name.result = { kind: "found", addresses: (await this.#lookup(host)).slice(0, MAX_ADDRESSES) };
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      name.result = { kind: code === "ENOTFOUND" ? "unknown" : "unanswered", reason: message };
    }
    const tookMs = performance.now() - name.startedAtMs;
    name.nextAtMs = tookMs < SLOW_MS ? 0 : performance.now() + tookMs;
  }
}
