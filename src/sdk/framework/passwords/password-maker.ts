// Generates passwords uniformly among those that a policy allows. Rejection sampling would be uniform too,
// but is too slow when the rules are rarely met by chance.
import { assert } from "#lib/base/assert.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { CharsetRule, PasswordPolicy } from "./password-policy.ts";

/** Characters that count toward the same rules. */
interface Group {
  readonly characters: readonly string[];
  /** Positions among the rules that have a minimum. */
  readonly rules: readonly number[];
}

/** The state after some groups have received their share of a password. Equal states share one object. */
interface State {
  /** The next group. */
  readonly group: number;
  /** Characters that each rule still demands. */
  readonly needs: readonly number[];
  /** The fewest characters that can meet each need; infinite if a rule has no group left. */
  readonly minLength: number;
  /** The most characters of the next group that still reduce `needs`. */
  readonly useful: number;
  /** By the number of characters of the next group. */
  readonly next: State[];
  /** Number of ways to complete a password, by the number of characters left. */
  readonly ways: Map<number, bigint>;
}

interface Rest {
  readonly state: State;
  /** Positions not yet assigned to a group. */
  readonly length: number;
}

/** Only policies whose rules all overlap approach this limit. */
const MAX_RESTS = 5000;
/** The count recurses once for each group. */
const MAX_GROUPS = 1000;
/** Each draw is rejected with a probability below one half: a source that fails this often is broken. */
const MAX_DRAWS = 256;

export class PasswordMaker {
  readonly #groups: readonly Group[];
  /** By rule. */
  readonly #lastGroups: readonly number[];
  readonly #states = new Map<string, State>();
  readonly #whole: Rest;
  #rests = 0;

  /** @throws VaultError invalid_request if no password satisfies the rules */
  constructor({ length, rules }: PasswordPolicy) {
    const demanding = rules.filter(({ minimum }) => minimum > 0);
    const groups = groupsOf(rules, demanding);
    if (groups.length > MAX_GROUPS) rejectOverlap();
    this.#groups = groups;
    this.#lastGroups = demanding.map((_, rule) =>
      groups.findLastIndex((group) => group.rules.includes(rule)),
    );
    this.#whole = {
      state: this.#stateOf(
        0,
        demanding.map(({ minimum }) => minimum),
      ),
      length,
    };
    if (this.#waysOf(this.#whole) > 0n) return;
    throwInvalid("unable to construct test password from provided policy: are the rules impossible?");
  }

  make(random: Random): string {
    const password: string[] = [];
    let rest = this.#whole;
    for (const { characters } of this.#groups) {
      const next = this.#drawNext(rest, random);
      for (let left = rest.length - next.length; left > 0; left--) {
        password.push(characters[drawIndex(characters.length, random)] ?? "");
      }
      rest = next;
    }
    shuffle(password, random);
    return password.join("");
  }

  /** Decides how many characters are of the next group. */
  #drawNext(rest: Rest, random: Random): Rest {
    let drawn = drawBelow(this.#waysOf(rest), random);
    for (const { ways, next } of this.#choices(rest)) {
      drawn -= ways;
      if (drawn < 0n) return next;
    }
    assert(false, "the choices add up to the whole");
  }

  #waysOf(rest: Rest): bigint {
    const { state, length } = rest;
    if (length < state.minLength) return 0n;
    if (state.group === this.#groups.length) return length === 0 ? 1n : 0n;
    const known = state.ways.get(length);
    if (known !== undefined) return known;
    let sum = 0n;
    for (const { ways } of this.#choices(rest)) sum += ways;
    if (++this.#rests > MAX_RESTS) rejectOverlap();
    state.ways.set(length, sum);
    return sum;
  }

  /** 0, 1, 2 … characters of the next group, at any of the places that are left. */
  *#choices({ state, length }: Rest): Generator<{ ways: bigint; next: Rest }> {
    const { characters } = this.#groups[state.group] as Group;
    let arrangements = 1n;
    for (let count = 0; count <= length; count++) {
      const next = { state: this.#after(state, Math.min(count, state.useful)), length: length - count };
      yield { ways: arrangements * this.#waysOf(next), next };
      arrangements = (arrangements * BigInt(characters.length * (length - count))) / BigInt(count + 1);
    }
  }

  #after(state: State, count: number): State {
    const known = state.next[count];
    if (known) return known;
    const needs = [...state.needs];
    for (const rule of this.#groups[state.group]?.rules ?? [])
      needs[rule] = Math.max(0, (needs[rule] ?? 0) - count);
    const next = this.#stateOf(state.group + 1, needs);
    state.next[count] = next;
    return next;
  }

  #stateOf(group: number, needs: readonly number[]): State {
    const key = String.fromCharCode(group, ...needs);
    const known = this.#states.get(key);
    if (known) return known;
    const isTooLate = needs.some((need, rule) => need > 0 && (this.#lastGroups[rule] ?? -1) < group);
    const minLength = isTooLate ? Number.POSITIVE_INFINITY : Math.max(0, ...needs);
    const useful = Math.max(0, ...(this.#groups[group]?.rules ?? []).map((rule) => needs[rule] ?? 0));
    const state: State = { group, needs, minLength, useful, next: [], ways: new Map() };
    this.#states.set(key, state);
    return state;
  }
}

function rejectOverlap(): never {
  throwInvalid("invalid password policy: too many rules with the same characters");
}

/** @param demanding the rules that have a minimum */
function groupsOf(rules: readonly CharsetRule[], demanding: readonly CharsetRule[]): Group[] {
  const rulesOf = new Map<string, number[]>();
  for (const { characters } of rules) for (const character of characters) rulesOf.set(character, []);
  for (const [rule, { characters }] of demanding.entries())
    for (const character of characters) rulesOf.get(character)?.push(rule);
  const groups = new Map<string, { characters: string[]; rules: number[] }>();
  for (const [character, counting] of rulesOf) {
    const group = groups.get(counting.join());
    if (group) group.characters.push(character);
    else groups.set(counting.join(), { characters: [character], rules: counting });
  }
  return [...groups.values()];
}

/** Fisher-Yates. */
function shuffle(items: string[], random: Random): void {
  for (let at = items.length - 1; at > 0; at--) {
    const other = drawIndex(at + 1, random);
    [items[at], items[other]] = [items[other] as string, items[at] as string];
  }
}

/** 0 … length - 1, each equally likely: bytes above the last whole multiple of `length` are drawn again. */
function drawIndex(length: number, random: Random): number {
  if (length > 256) return Number(drawBelow(BigInt(length), random));
  const fair = 256 - (256 % length);
  for (let draws = 0; draws < MAX_DRAWS; draws++) {
    const [byte = fair] = random.bytes(1);
    if (byte < fair) return byte % length;
  }
  assert(false, "the random source gives usable bytes");
}

/** Uniform in [0, limit), by rejection sampling. */
function drawBelow(limit: bigint, random: Random): bigint {
  const bits = (limit - 1n).toString(2).length;
  for (let draws = 0; draws < MAX_DRAWS; draws++) {
    const drawn = BigInt.asUintN(bits, BigInt(`0x${random.bytes(Math.ceil(bits / 8)).toHex()}`));
    if (drawn < limit) return drawn;
  }
  assert(false, "the random source gives usable bytes");
}
