import type { Session } from "./session.ts";

/** Makes the timed calls of one operation, and checks their responses. */
export type Operation = () => Promise<unknown>;

/** Prepares a server. @throws Unavailable */
export type Row = (session: Session) => Promise<Operation>;

/** The program lacks the engine, or the machine lacks its counterpart. */
export class Unavailable extends Error {}

export interface Sizes {
  readonly small: number;
  readonly large: number;
  /** Describes the large size. */
  readonly label: string;
}

export const BYTES: Sizes = { small: 32, large: 500_000, label: "500 KB" };

export function counts(small: number, large: number, unit: string): Sizes {
  return { small, large, label: `${large} ${unit}` };
}

/** A row in its small and its large size. */
export function sized(
  name: string,
  { small, large, label }: Sizes,
  row: (session: Session, size: number) => Promise<Operation>,
): Record<string, Row> {
  return {
    [name]: (session) => row(session, small),
    [`${name} (${label})`]: (session) => row(session, large),
  };
}

export function times<T>(length: number, make: (at: number) => T): T[] {
  return Array.from({ length }, (_, at) => make(at));
}
