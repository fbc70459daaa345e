import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { CheckName, Findings } from "../history/findings.ts";
import type { Operation } from "../history/operation.ts";
import { type Request, type Requester, type Result, summaryOf } from "../requester.ts";

/** The effect of a request on a register, or the value that it read. */
export type Effect = Pick<Operation, "key" | "kind" | "expected" | "value">;

/** One request of a client, and how to interpret its result. */
export interface Step {
  readonly name: string;
  readonly check: CheckName;
  readonly request: Request;
  /** Its effect if it is executed; reads have none. */
  readonly intendedEffect?: Effect;
  /** Called with a completed result. @returns what it proves. @throws UnexpectedResponse */
  readonly settle: (result: Result, place: string) => Effect | undefined;
  /** For a list that `settle` has accepted: one read for each register that it covers. */
  readonly listed?: (result: Result) => readonly Effect[];
  /** Called instead of `settle` for every other outcome, and after `settle` has thrown. */
  readonly fail?: (result: Result, place: string) => void;
  /** Sent to all addresses concurrently, as soon as this step has completed. */
  readonly followUp?: () => Step | undefined;
}

/** One kind of client activity. */
export interface Load {
  /** Its share of all steps, relative to other loads. */
  readonly weight: number;
  readonly prepare?: (requester: Requester) => Promise<void>;
  readonly next: (client: number, random: SeededRandom) => Step;
  /** Reads to send to all addresses after the last fault. */
  readonly finalReads?: () => readonly Step[];
  /** Compares the stored state with what clients were told. @throws ChaosError */
  readonly verify?: (requester: Requester) => Promise<void>;
}

export interface LoadContext {
  /** The name of the scratch KV mount and AppRole mount. */
  readonly mount: string;
  readonly findings: Findings;
}

export class UnexpectedResponse extends Error {}

/** @throws UnexpectedResponse */
export function expectStatus(result: Result, ...statuses: readonly number[]): void {
  if (!statuses.includes(result.status)) throw new UnexpectedResponse(summaryOf(result));
}

/** @throws UnexpectedResponse */
export function requireNumber(value: unknown, field: string): number {
  if (typeof value !== "number") throw new UnexpectedResponse(`the response has no number in ${field}`);
  return value;
}

/** @throws UnexpectedResponse */
export function requireString(value: unknown, field: string): string {
  if (typeof value !== "string" || value === "") throw new UnexpectedResponse(`the response has no ${field}`);
  return value;
}

export function readOf(key: string, value: number): Effect {
  return { key, kind: "read", expected: 0, value };
}

/** Whether the server itself returned 503. A quota's 429 or a redirect does not test that promise. */
export function isServer503({ outcome, status }: Result): boolean {
  return outcome === "not executed" && status === 503;
}
