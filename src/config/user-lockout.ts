// user_lockout: after how many failed logins a user is locked out, and for how long.
import { CATALOG } from "#config/builtins/catalog.ts";
import { MISSING_LABEL } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

interface UserLockoutOptions {
  readonly threshold: number;
  readonly durationMs: number;
  readonly counterResetMs: number;
  readonly disabled: boolean;
}

/** The auth methods that count failed logins. */
const LOCKOUT_METHODS = CATALOG.flatMap(({ type, hasLockout }) => (hasLockout ? [type] : []));

/** The settings of each method, with those of `all` and the defaults applied. */
export type UserLockouts = Readonly<Record<string, UserLockoutOptions>>;

export const USER_LOCKOUT = {
  title: 'user_lockout "all"',
  description: `Also ${LOCKOUT_METHODS.map((method) => `"${method}"`).join(", ")}: each takes precedence over "all".`,
  keys: {
    type: used('The auth method, or "all". Overrides the label.', { defaultValue: "the label" }),
    lockout_threshold: used("Failed logins before a lockout.", {
      defaultValue: "5",
    }),
    lockout_duration: used("Lockout duration.", { defaultValue: '"15m"' }),
    lockout_counter_reset: used("Time without failures after which the counter resets.", {
      defaultValue: '"15m"',
    }),
    disable_lockout: used("Disable the lockout.", { defaultValue: "false" }),
  },
} satisfies StanzaShape;

const DEFAULTS: UserLockoutOptions = {
  threshold: 5,
  durationMs: 900_000,
  counterResetMs: 900_000,
  disabled: false,
};
/** A century, which operators use for a permanent lockout. */
const DURATION_BOUNDS = { min: 1000, max: 100 * 366 * 86_400_000, isZeroUnset: true };

type Root = Stanza<"user_lockout">;
type PartialOptions = { [Name in keyof UserLockoutOptions]?: UserLockoutOptions[Name] | undefined };

export function readUserLockouts(root: Root): UserLockouts {
  const given = new Map<string, PartialOptions>();
  for (const block of typedBlocks(root.blocks("user_lockout"))) {
    const method = block.labels[0] ?? "";
    if (method !== "all" && !LOCKOUT_METHODS.some((known) => known === method)) {
      const reason = `${JSON.stringify(method.slice(0, 32))} is not supported: use all, ${LOCKOUT_METHODS.join(", ")}`;
      root.context.problems.error(block.position, "user_lockout", method === "" ? MISSING_LABEL : reason);
      continue;
    }
    const location = { block, name: `user_lockout.${method}`, field: `user_lockout.${method}` };
    given.set(method, {
      ...given.get(method),
      ...withoutGaps(root.child(USER_LOCKOUT, location, readOptions)),
    });
  }
  const all = { ...DEFAULTS, ...given.get("all") };
  const disabledHere = readDisabledByEnvironment(root);
  return Object.fromEntries(
    LOCKOUT_METHODS.map((method) => [method, overlay(all, given.get(method) ?? {}, disabledHere)]),
  );
}

function overlay(all: PartialOptions, own: PartialOptions, disabledHere: boolean): UserLockoutOptions {
  const merged = { ...all, ...own };
  return {
    threshold: merged.threshold ?? DEFAULTS.threshold,
    durationMs: merged.durationMs ?? DEFAULTS.durationMs,
    counterResetMs: merged.counterResetMs ?? DEFAULTS.counterResetMs,
    disabled: disabledHere || (merged.disabled ?? DEFAULTS.disabled),
  };
}

function readOptions(stanza: Stanza<keyof (typeof USER_LOCKOUT)["keys"]>): PartialOptions {
  stanza.word("type");
  return {
    threshold: stanza.integer("lockout_threshold", { min: 1, max: 1_000_000, isZeroUnset: true }),
    durationMs: stanza.durationMs("lockout_duration", DURATION_BOUNDS),
    counterResetMs: stanza.durationMs("lockout_counter_reset", DURATION_BOUNDS),
    disabled: stanza.flag("disable_lockout"),
  };
}

function withoutGaps(given: PartialOptions): PartialOptions {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
}

function readDisabledByEnvironment(root: Root): boolean {
  const value = root.context.environment.find("DISABLE_USER_LOCKOUT");
  if (value === undefined) return false;
  if (/^(?:1|t|true)$/i.test(value.value)) return true;
  if (!/^(?:0|f|false)$/i.test(value.value)) {
    root.context.problems.error(value.position, "user_lockout", "must be true or false");
  }
  return false;
}
