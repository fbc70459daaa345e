// The mountable types, for programs that load no engine.
import type { Description } from "#sdk/logical/description.ts";
import * as descriptions from "./descriptions.ts";

/** Sorted by type. */
export const CATALOG: readonly Description[] = Object.values(descriptions);

export function descriptionOf(type: string, kind: Description["kind"]): Description | undefined {
  return CATALOG.find((one) => one.type === type && one.kind === kind);
}
