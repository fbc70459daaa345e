// A restore in progress: under a claim of the restoring request, the archive reaches every node, as a file or
// as pieces in the log. One final entry, the switch, makes each node replace its state with that content.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { EntryPayload } from "../entry-payload.ts";
import { clusterKey } from "../key-areas.ts";
import type { StoredValue, Write } from "../kv-store.ts";
import type { StateStore } from "../state/applied-state.ts";
import { decodeStored, wholeElement } from "../state/stored-value.ts";

const STAGING = clusterKey("restore", "");
const SWITCH_KEY = `${STAGING}switch`;

export const PIECES_PREFIX = `${STAGING}piece/`;

/** The present claim; a later claim replaces it. */
export const CLAIM_KEY = `${STAGING}claim`;

/** Written with the claim: its `RestorePlan`. */
export const PLAN_KEY = `${STAGING}plan`;

/** Written with the switch if the content is in a file: its SHA-256. */
export const HASH_KEY = `${STAGING}hash`;

/** Written with the switch if the archive has this cluster's root key: the ID of the replaced data. */
export const REPLACED_ID_KEY = `${STAGING}replaced-id`;

/** Written with a switch that sets log time back: the value of the state's new rewind mark. */
export const REWOUND_TIME_KEY = `${STAGING}rewound-time`;

/** Written by a storage migration, which has no keys to name the source as the owner of external accounts. */
export const MIGRATED_KEY = `${STAGING}migrated`;

/** When an operator paused background work. It is here so that no snapshot holds the pause. */
export const PAUSED_KEY = `${STAGING}paused`;

/** Whether `key` exists only until the restore is finished. */
export function isStaging(key: string): boolean {
  return key.startsWith(STAGING);
}

export function pieceKey(claim: string, number: number): string {
  return `${PIECES_PREFIX}${claim}/${number.toString(16).padStart(8, "0")}`;
}

/** Whether existing data that the archive does not contain is deleted (restore) or kept (import). */
export type OtherData = "replaced" | "kept";

/** Cannot collide with a claim, which is hexadecimal. */
const KEEPING = "keep ";

export function switchWrite(claim: string, others: OtherData = "replaced"): Write {
  return { key: SWITCH_KEY, value: utf8(others === "kept" ? KEEPING + claim : claim) };
}

export function isSwitchKey(key: string | undefined): boolean {
  return key === SWITCH_KEY;
}

export interface Switch {
  /** Its pieces become data with this entry. */
  readonly claim: string;
  readonly others: OtherData;
}

/** `undefined`: an ordinary entry. */
export function switchOf(payload: EntryPayload | undefined): Switch | undefined {
  const first = payload?.writes[0];
  if (first?.value === undefined || !isSwitchKey(first.key)) return undefined;
  const text = utf8Text(first.value);
  if (!text.startsWith(KEEPING)) return { claim: text, others: "replaced" };
  return { claim: text.slice(KEEPING.length), others: "kept" };
}

/** All that a node must know to build the new state before the switch. */
export interface RestorePlan extends Switch {
  /** The version of the new records, and of the switch. */
  readonly version: number;
  /** The node's copy of the content; `undefined`: the content is in pieces. */
  readonly file: string | undefined;
}

type StoredPlan = Omit<RestorePlan, "file"> & { readonly isCopied: boolean };

export function planWrite(plan: StoredPlan): Write {
  return { key: PLAN_KEY, value: utf8(JSON.stringify(plan)) };
}

/** The plan of the present claim, if it has one. @throws StateDamageError */
export function currentPlan(state: Pick<StateStore, "getRaw">): RestorePlan | undefined {
  const [stored, claim] = [intactRecord(state, PLAN_KEY), intactRecord(state, CLAIM_KEY)];
  if (stored === undefined || claim === undefined) return undefined;
  const { isCopied, ...plan }: StoredPlan = JSON.parse(utf8Text(stored.value));
  const file = isCopied ? copyName(stored.version, plan.claim) : undefined;
  return plan.claim === utf8Text(claim.value) ? { ...plan, file } : undefined;
}

/** @param planVersion the version of the record under `PLAN_KEY` */
export function copyName(planVersion: number, claim: string): string {
  return `restore-${planVersion}-${claim}`;
}

/** `undefined`: the file is not a copy. */
export function planVersionOf(file: string): number | undefined {
  const digits = /^restore-(\d+)-[0-9a-f]{16}$/.exec(file)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** @throws StateDamageError if the record has changed on disk */
export function intactRecord(state: Pick<StateStore, "getRaw">, key: string): StoredValue | undefined {
  const stored = state.getRaw(key);
  if (stored) wholeElement(key, stored);
  return stored && decodeStored(stored);
}
