// All bugs of `npm run sim -- mutants`.
import { ELECTION_BUGS } from "./planted/election-bugs.ts";
import { FAILOVER_BUGS } from "./planted/failover-bugs.ts";
import { LOG_BUGS } from "./planted/log-bugs.ts";
import { MEMBERSHIP_BUGS } from "./planted/membership-bugs.ts";
import { REPAIR_BUGS } from "./planted/repair-bugs.ts";
import { STATE_BUGS } from "./planted/state-bugs.ts";
import type { PlantedBug } from "./planted-bug.ts";

export const PLANTED_BUGS: readonly PlantedBug[] = [
  ...ELECTION_BUGS,
  ...LOG_BUGS,
  ...MEMBERSHIP_BUGS,
  ...STATE_BUGS,
  ...REPAIR_BUGS,
  ...FAILOVER_BUGS,
];
