// Intended differences from the previous release. `npm test -- --released` prints an entry for each new one.
import type { AcceptedDifference } from "./verdict.ts";

export const ACCEPTED: readonly AcceptedDifference[] = [];
