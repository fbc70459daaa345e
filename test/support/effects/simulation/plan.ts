// A seed decides what clients do and when, and what goes wrong at which step.
import { seededRandom } from "#test/seeded-random.ts";

export type ActionKind =
  | "get"
  | "get shared"
  | "get shared twice"
  | "get taken"
  | "get with token"
  | "get with a token that ends"
  | "renew"
  | "renew twice"
  | "revoke"
  | "revoke token"
  | "revoke all"
  | "get while all is revoked"
  | "rotate"
  | "rotate twice"
  | "rotate again and again"
  | "rotate after a silence"
  | "borrow"
  | "unmount"
  | "server away"
  | "server refuses"
  | "restore"
  | "copy";

export interface Action {
  readonly atMs: number;
  readonly kind: ActionKind;
  /** Any number, for choices. */
  readonly choice: number;
}

export type FaultKind = "crash" | "deposed" | "deposed late" | "sealed" | "client gone";

export interface Fault {
  /** The step of the run before which it happens. */
  readonly step: number;
  readonly kind: FaultKind;
  /** It waits for the next commit after a response of the server: what was done there is about to be recorded. */
  readonly isAtSettling: boolean;
}

export interface Plan {
  readonly seed: number;
  readonly actions: readonly Action[];
  readonly faults: readonly Fault[];
  /** How often passwords change automatically. */
  readonly periodMs: number | undefined;
  /** Whether the server rejects passwords that it has accepted before. */
  readonly hasHistory: boolean;
  /** Whether a rejected static password may be replaced. */
  readonly isResettable: boolean;
}

const ACTIVE_MS = 150_000;
const MAX_STEPS = 90;

/** By weight. */
const KINDS: readonly (readonly [ActionKind, number])[] = [
  ["get", 8],
  ["get shared", 3],
  ["get shared twice", 2],
  ["get taken", 2],
  ["get with token", 3],
  ["get with a token that ends", 5],
  ["renew", 5],
  ["renew twice", 4],
  ["revoke", 5],
  ["revoke token", 5],
  ["revoke all", 2],
  ["get while all is revoked", 3],
  ["rotate", 6],
  ["rotate twice", 3],
  ["rotate again and again", 2],
  ["rotate after a silence", 2],
  ["unmount", 2],
  ["server away", 2],
  ["server refuses", 1],
  ["restore", 3],
  ["copy", 1],
];
const PASSWORD_KINDS: typeof KINDS = [
  ["borrow", 8],
  ["rotate", 5],
  ["rotate twice", 2],
  ["rotate again and again", 2],
  ["rotate after a silence", 1],
  ["server away", 1],
  ["server refuses", 3],
  ["restore", 2],
];
const FAULTS: readonly (readonly [FaultKind, number])[] = [
  ["crash", 4],
  ["deposed", 4],
  ["deposed late", 4],
  ["sealed", 1],
  ["client gone", 3],
];

/** @param isPasswordsOnly adds leased passwords and password histories, and creates no accounts */
export function drawPlan(seed: number, isPasswordsOnly = false): Plan {
  const random = seededRandom(seed);
  const draw = <T>(of: readonly (readonly [T, number])[]): T => {
    let left = random.below(of.reduce((sum, [, weight]) => sum + weight, 0));
    for (const [kind, weight] of of) {
      left -= weight;
      if (left < 0) return kind;
    }
    throw new RangeError("weights are positive");
  };
  const actions = Array.from({ length: 6 + random.below(12) }, () => ({
    atMs: random.below(4) === 0 ? random.below(2000) : random.below(ACTIVE_MS),
    kind: draw(isPasswordsOnly ? PASSWORD_KINDS : KINDS),
    choice: random.below(1 << 30),
  })).sort((a, b) => a.atMs - b.atMs);
  const faults = Array.from({ length: random.below(4) }, () => ({
    step: 1 + random.below(MAX_STEPS),
    kind: draw(FAULTS),
    isAtSettling: random.below(2) === 0,
  })).sort((a, b) => a.step - b.step);
  const periodMs = random.below(3) === 0 ? 60_000 : undefined;
  const isResettable = isPasswordsOnly && random.below(4) > 0;
  return { seed, actions, faults, periodMs, isResettable, hasHistory: isResettable && random.below(2) === 0 };
}
