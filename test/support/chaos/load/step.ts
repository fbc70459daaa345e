import type { HttpCall } from "#test/http-client/http-client.ts";
import type { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import type { Operation } from "#test/simulation/clients/operation.ts";
import type { Told } from "./response-of.ts";

/** The effect of a request on a register, or the value that it read. */
export type Effect = Pick<Operation, "key" | "kind" | "expected" | "value">;

/** One request of a client, and what is learned from it. */
export interface Step {
  readonly name: string;
  readonly call: HttpCall;
  /** By default root's. */
  readonly token?: string;
  /** Its effect if it is executed; reads have none. */
  readonly intendedEffect?: Effect;
  /** Called once. @returns what the answer says. @throws Error when no correct server would answer so */
  readonly settle: (told: Told) => Effect | undefined;
}

/** One kind of things that clients do. */
export interface Load {
  /** Of all steps, relative to other loads. */
  readonly weight: number;
  readonly prepare: () => Promise<void>;
  readonly next: (client: number, random: SeededRandom) => Step;
  /** Once all is calm: what is there and should not be, or is not and should. */
  readonly problems: () => Promise<readonly string[]>;
}
