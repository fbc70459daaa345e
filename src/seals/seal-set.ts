// Several seals that protect one secret: each wraps a copy, and any of them can unwrap it. A set of one
// behaves like its member. Members can change while it is in use.

import { sameBytes } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Secret } from "#lib/base/secret.ts";
import { OpenedCopies, type Opener } from "./opened-copies.ts";
import { currentCopies, isReplaced, withReplaced } from "./replaced-copies.ts";
import { copiesToKeep, type Rewrap } from "./replacement-detector.ts";
import type {
  Seal,
  SealHealth,
  SealMember,
  SealPurpose,
  Unreachable,
  UnwrapOutcome,
  WrapOutcome,
} from "./seal.ts";
import { copiesIn, encodeCopies, type SealedCopy } from "./sealed-copies.ts";

const SEVERAL_SEALS = "multiseal";

interface MemberWrap {
  readonly member: SealMember;
  readonly outcome: WrapOutcome;
}

/** Which copies of a blob the members can decrypt. */
export interface CopySurvey {
  /** How many members have a copy under their newest key. */
  readonly freshCount: number;
  /** A reachable member has no such copy. */
  readonly lacksCopy: boolean;
  /** All other copies. One under an older key may be another node's newest. */
  readonly others: readonly SealedCopy[];
}

export interface Inspection {
  /** `undefined`: a member decrypts it. */
  readonly failure: Exclude<UnwrapOutcome, { kind: "unwrapped" }> | undefined;
  readonly opener: Opener;
  readonly lacksCopy: boolean;
  readonly needsRewrap: boolean;
}

/** How long an unresponsive seal delays trying the next one. */
const HEAD_START_MS = 1000;
const NO_MEMBERS: Unreachable = { kind: "unreachable", reason: "the seal is closed" };

export class SealSet implements Seal {
  readonly unsealsBy = "itself";
  readonly #pause: Pause;
  #members: readonly SealMember[];
  /**
   * Members that failed their last wrap or health check. A failed unwrap does not count: a healthy KMS also
   * denies access to a disabled key or to another site's key.
   */
  readonly #down = new Set<Seal>();
  readonly #opened = new OpenedCopies();

  /** @param members in the order in which they are tried for unwrapping */
  constructor(members: readonly SealMember[], pause: Pause) {
    this.#members = members;
    this.#pause = pause;
  }

  get type(): string {
    const [first, second] = this.#members;
    return first && !second ? first.seal.type : SEVERAL_SEALS;
  }

  get memberTypes(): readonly string[] {
    return this.#members.map(({ seal }) => seal.type);
  }

  /** The caller must close the members that it leaves out. */
  replace(members: readonly SealMember[]): void {
    this.#members = members;
  }

  async wrap(secret: Secret, purpose: SealPurpose, before?: Uint8Array): Promise<WrapOutcome> {
    return this.#combine(await this.#wrapByEach(secret, purpose), before);
  }

  /**
   * Like `wrap` for a stored root key, but also keeps the copies of members whose key was replaced.
   * @param others if given, these copies are kept instead of those of unreachable members
   */
  async rewrap(rootKey: Secret, rewrap: Rewrap, others?: readonly SealedCopy[]): Promise<WrapOutcome> {
    const made = await this.#wrapByEach(rootKey, "root-key");
    const before = others ? rewrap.before : await this.#withOwnerNamed(rewrap.before, made);
    const combined = this.#combine(made, others ? undefined : before);
    if (combined.kind !== "wrapped") return combined;
    const replaced: SealedCopy[] = [];
    for (const { member, outcome } of made) {
      const { name, seal } = member;
      const fresh = outcome.kind === "wrapped" ? outcome.blob : undefined;
      const isOnlyOfType = this.#isOnlyOfType(seal);
      const kept = await copiesToKeep(
        { name, seal, isOnlyOfType },
        fresh,
        { ...rewrap, before },
        this.#opened,
      );
      if (!kept) return { kind: "unreachable", reason: `${name} cannot decrypt its new copy` };
      replaced.push(...kept);
    }
    const rest = (others ?? []).filter((copy) => !replaced.some(({ blob }) => sameBytes(blob, copy.blob)));
    const blob = rest.length > 0 ? encodeCopies([...copiesIn(combined.blob), ...rest]) : combined.blob;
    return { kind: "wrapped", blob: withReplaced(blob, replaced) };
  }

  /**
   * A single seal stores no name, so once a second of its type is added, its copy would belong to neither and
   * be dropped. If no member has opened it, an unreachable one is the likeliest owner.
   */
  async #withOwnerNamed(record: Uint8Array, made: readonly MemberWrap[]): Promise<Uint8Array> {
    const [copy, second] = currentCopies(record);
    const ofType = made.filter(({ member }) => member.seal.type === copy?.type);
    if (!copy || copy.name || second || ofType.length < 2) return record;
    for (const { member, outcome } of ofType) {
      const tried = outcome.kind === "wrapped" ? await this.#open(member, copy, "root-key") : undefined;
      if (tried?.kind === "unwrapped") tried.secret.wipe();
    }
    const owner =
      ofType.find(({ member }) => this.#opened.hasOpened(member.seal, copy.blob)) ??
      ofType.find(({ outcome }) => outcome.kind !== "wrapped") ??
      ofType[0];
    return encodeCopies([{ ...copy, name: owner?.member.name }, ...copiesIn(record).filter(isReplaced)]);
  }

  #wrapByEach(secret: Secret, purpose: SealPurpose): Promise<MemberWrap[]> {
    return Promise.all(
      this.#members.map(async (member) => {
        const outcome = await member.seal.wrap(secret, purpose);
        this.#note(member.seal, outcome.kind === "wrapped");
        if (outcome.kind === "wrapped" && purpose === "root-key")
          this.#opened.noteOpened(member.seal, outcome.blob);
        return { member, outcome };
      }),
    );
  }

  #combine(made: readonly MemberWrap[], before: Uint8Array | undefined): WrapOutcome {
    const kept = before ? currentCopies(before) : [];
    const fresh = made.filter(({ outcome }) => outcome.kind === "wrapped");
    if (fresh.length === 0) return unreachable(made.map(({ member, outcome }) => [member, outcome]));
    const copies = made.flatMap(({ member: { name, seal }, outcome }): SealedCopy[] => {
      if (outcome.kind === "wrapped") return [{ name, type: seal.type, blob: outcome.blob }];
      const old = kept.find((copy) => this.#isOwn({ name, seal }, copy));
      return old ? [{ ...old, name }] : [];
    });
    const [only] = copies;
    return { kind: "wrapped", blob: only && made.length === 1 ? only.blob : encodeCopies(copies) };
  }

  /** Tries the members in order, starting the next after a failure or HEAD_START_MS. */
  async unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    const members = this.#members;
    const [first] = members;
    const copies = copiesIn(blob);
    if (!first) return NO_MEMBERS;
    const attempts = members.flatMap((member) => copiesFor(member, copies).map((copy) => ({ member, copy })));
    if (attempts.length === 0 && copies.length > 0) return { kind: "other-seal", type: typesOf(copies) };
    // The seal itself reports what is wrong with the blob.
    if (attempts.length === 0) return first.seal.unwrap(blob, purpose);
    const opening = new FirstOpened(attempts.length);
    for (const { member, copy } of attempts) {
      const attempt = this.#open(member, copy, purpose).then((outcome) => opening.settle(member, outcome));
      attempt.catch((error: unknown) => opening.fail(error));
      const waiting = new AbortController();
      await Promise.race([attempt, opening.done, this.#pause(HEAD_START_MS, waiting.signal)]);
      waiting.abort();
      if (opening.isOpen) break;
    }
    const outcome = await opening.done;
    return outcome.kind === "unwrapped" ? { ...outcome, needsRewrap: this.needsRewrap(blob) } : outcome;
  }

  /** Like `unwrap`, but every member tries its copy, so a lost key is noticed while another still works. */
  async unwrapByEach(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    const copies = copiesIn(blob);
    const withCopy = this.#members.filter((member) => copiesFor(member, copies).length > 0);
    if (withCopy.length === 0) return this.unwrap(blob, purpose);
    const opening = new FirstOpened(withCopy.length);
    const openAny = async (member: SealMember) => {
      let outcome: UnwrapOutcome = NO_MEMBERS;
      for (const copy of copiesFor(member, copies)) {
        const result = await this.#open(member, copy, purpose);
        // A replaced copy is expected to fail, which says nothing about the seal.
        if (result.kind === "unwrapped" || !isReplaced(copy)) outcome = result;
        if (outcome.kind === "unwrapped") break;
      }
      opening.settle(member, outcome);
    };
    await Promise.all(withCopy.map(openAny));
    return opening.done;
  }

  /** Decides by decrypting, because a name or type does not tell another node's seal from a member. */
  async survey(blob: Uint8Array, purpose: SealPurpose): Promise<CopySurvey> {
    const copies = currentCopies(blob);
    const opened = new Set<SealedCopy>();
    const stateOf = async (member: SealMember): Promise<"fresh" | "down" | "lacking"> => {
      for (const copy of copiesFor(member, copies)) {
        if (member.seal.needsRewrap(copy.blob)) continue;
        const outcome = await this.#open(member, copy, purpose);
        if (outcome.kind !== "unwrapped") continue;
        outcome.secret.wipe();
        opened.add(copy);
        return "fresh";
      }
      return this.#down.has(member.seal) ? "down" : "lacking";
    };
    const states = await Promise.all(this.#members.map(stateOf));
    return {
      freshCount: states.filter((state) => state === "fresh").length,
      lacksCopy: states.includes("lacking"),
      others: copies.filter((copy) => !opened.has(copy)),
    };
  }

  /** Whether a reachable member has no copy yet while another member has one. */
  lacksCopy(blob: Uint8Array): boolean {
    const copies = currentCopies(blob);
    const hasCopy = this.#members.some((member) => copiesFor(member, copies).length > 0);
    const isWithout = (member: SealMember) => !copies.some((copy) => this.#isOwn(member, copy));
    return hasCopy && this.#members.some((member) => !this.#down.has(member.seal) && isWithout(member));
  }

  /** Ignores unreachable members, which could not wrap either. */
  needsRewrap(blob: Uint8Array): boolean {
    const copies = currentCopies(blob);
    const hasCopy = this.#members.some((member) => copiesFor(member, copies).length > 0);
    if (!hasCopy) return false;
    const isKnown = (copy: SealedCopy) => this.#members.some((member) => this.#isNamedAs(member, copy));
    const isDone = (member: SealMember) => this.#down.has(member.seal) || this.#hasFreshCopy(member, copies);
    return !copies.every(isKnown) || !this.#members.every(isDone);
  }

  /** Lets every member try the cluster's wrapped root key. */
  async inspect(record: Uint8Array): Promise<Inspection> {
    const outcome = await this.unwrapByEach(record, "root-key");
    if (outcome.kind === "unwrapped") outcome.secret.wipe();
    const seals = this.#members.map(({ seal }) => seal);
    return {
      failure: outcome.kind === "unwrapped" ? undefined : outcome,
      opener: this.#opened.noteRecord(record, seals),
      lacksCopy: this.lacksCopy(record),
      needsRewrap: this.needsRewrap(record),
    };
  }

  /** Every member has wrapped `blob` under its newest key. */
  hasWrappedAll(blob: Uint8Array): boolean {
    const copies = currentCopies(blob);
    return this.#members.every((member) => this.#hasFreshCopy(member, copies));
  }

  /** Healthy while any member is. */
  async checkHealth(): Promise<SealHealth> {
    const checked = await Promise.all(
      this.#members.map(async (member) => ({ member, health: await member.seal.checkHealth() })),
    );
    for (const { member, health } of checked) this.#note(member.seal, health.healthy);
    if (checked.some(({ health }) => health.healthy)) return { healthy: true };
    const { reason } = unreachable(
      checked.map(({ member, health }) => [member, health.healthy ? NO_MEMBERS : health]),
    );
    return { healthy: false, reason };
  }

  async close(): Promise<void> {
    const members = this.#members;
    this.#members = [];
    await Promise.all(members.map(({ seal }) => seal.close()));
  }

  #hasFreshCopy(member: SealMember, copies: readonly SealedCopy[]): boolean {
    const copy = copies.find((one) => this.#isNamedAs(member, one));
    return (
      copy !== undefined &&
      !member.seal.needsRewrap(copy.blob) &&
      !this.#opened.hasRejected(member.seal, copy.blob)
    );
  }

  async #open(member: SealMember, copy: SealedCopy, purpose: SealPurpose): Promise<UnwrapOutcome> {
    const { seal } = member;
    const outcome = await seal.unwrap(copy.blob, purpose);
    if (outcome.kind === "unreachable") return outcome;
    // A seal with a lost key responds, but still cannot wrap.
    if (outcome.kind === "unwrapped") this.#down.delete(seal);
    if (outcome.kind === "unwrapped" && purpose === "root-key") this.#opened.noteOpened(seal, copy.blob);
    if (isReplaced(copy) || !this.#isOwn(member, copy)) return outcome;
    this.#opened.noteOwnCopy(seal, copy.blob, outcome.kind === "unwrapped" ? "opened" : "rejected");
    return outcome;
  }

  /** A single seal stores no name. */
  #isNamedAs({ name, seal }: SealMember, copy: SealedCopy): boolean {
    return copy.type === seal.type && copy.name === (this.#members.length === 1 ? undefined : name);
  }

  /** A copy belongs to the member with its name, or to the only member of its type. */
  #isOwn({ name, seal }: SealMember, copy: SealedCopy): boolean {
    return copy.type === seal.type && (copy.name === name || this.#isOnlyOfType(seal));
  }

  #isOnlyOfType(seal: Seal): boolean {
    return this.memberTypes.filter((type) => type === seal.type).length === 1;
  }

  #note(seal: Seal, isUp: boolean): void {
    if (isUp) this.#down.delete(seal);
    else this.#down.add(seal);
  }
}

/** Resolves to the first successful unwrap, or else to all failures combined. */
class FirstOpened {
  readonly #settled = Promise.withResolvers<UnwrapOutcome>();
  readonly #failures: [SealMember, Exclude<UnwrapOutcome, { kind: "unwrapped" }>][] = [];
  readonly #count: number;
  isOpen = false;

  constructor(count: number) {
    this.#count = count;
  }

  get done(): Promise<UnwrapOutcome> {
    return this.#settled.promise;
  }

  settle(member: SealMember, outcome: UnwrapOutcome): void {
    if (outcome.kind === "unwrapped") {
      if (this.isOpen) outcome.secret.wipe();
      this.isOpen = true;
      this.#settled.resolve(outcome);
      return;
    }
    this.#failures.push([member, outcome]);
    if (this.#failures.length === this.#count) this.#settled.resolve(this.#verdict());
  }

  fail(error: unknown): void {
    this.#settled.reject(error);
  }

  /** If any member was unreachable, a retry may succeed. */
  #verdict(): UnwrapOutcome {
    const [first] = this.#failures;
    if (first && this.#failures.length === 1) return first[1];
    const down = this.#failures.filter(([, { kind }]) => kind === "unreachable");
    if (down.length > 0) return { kind: "unreachable", reason: namedReasons(down) };
    return { kind: "wrong-key", reason: namedReasons(this.#failures) };
  }
}

/** Its own copy first, and replaced ones last; a renamed seal finds what it wrapped under its old name. */
function copiesFor(member: SealMember, copies: readonly SealedCopy[]): readonly SealedCopy[] {
  const ofType = copies.filter(({ type }) => type === member.seal.type);
  const rank = (copy: SealedCopy): number => Number(isReplaced(copy)) - Number(copy.name === member.name);
  return ofType.toSorted((a, b) => rank(a) - rank(b));
}

function typesOf(copies: readonly SealedCopy[]): string {
  return copies.map(({ type }) => type).join(" and a ");
}

type Failure = readonly [
  SealMember,
  { readonly kind?: string; readonly reason?: string; readonly type?: string },
];

/** A single failure keeps its own reason. */
function unreachable(failures: readonly Failure[]): Unreachable {
  const [only, second] = failures;
  return { kind: "unreachable", reason: only && !second ? (only[1].reason ?? "") : namedReasons(failures) };
}

function namedReasons(failures: readonly Failure[]): string {
  const reasons = failures.map(([{ name }, { reason, kind }]) => `${name}: ${reason ?? kind}`);
  return [...new Set(reasons)].join("; ");
}
