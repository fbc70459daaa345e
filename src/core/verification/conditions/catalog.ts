// Every state in which Coffer serves less, or less safely, than configured, in one row each. Names are
// stable. The table in docs/operate/troubleshooting.md is generated from these.
import type { ConditionKind, Effect } from "./kinds/condition-kind.ts";
import { OF_DATA } from "./kinds/of-data.ts";
import { OF_HOSTS } from "./kinds/of-hosts.ts";
import { OF_MEMBERS } from "./kinds/of-members.ts";

const ALL = { ...OF_MEMBERS, ...OF_HOSTS, ...OF_DATA };

export type ConditionName = keyof typeof ALL;

export const CONDITIONS: Readonly<Record<ConditionName, ConditionKind>> = ALL;

/** A member of another version may report others. */
export function isConditionName(name: string): name is ConditionName {
  return Object.hasOwn(CONDITIONS, name);
}

export function kindOf(name: string): ConditionKind | undefined {
  return isConditionName(name) ? CONDITIONS[name] : undefined;
}

export function hasEffect(name: string, ...effects: readonly Effect[]): boolean {
  return kindOf(name)?.effects.some((effect) => effects.includes(effect)) === true;
}
