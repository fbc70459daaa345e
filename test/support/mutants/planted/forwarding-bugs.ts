// Bugs of the loop that resends a request to the next leader.
import type { PlantedBug } from "../planted-bug.ts";

const LOOP = "src/apps/server/request/forwarding/forwarder.ts";

export const FORWARDING_BUGS: readonly PlantedBug[] = [
  {
    name: "unknown outcome resent",
    story: "a standby resends a write although its log does not prove that the write had no effect",
    patches: [{ file: LOOP, find: 'error.outcome === "not-committed" ||', replace: "true ||" }],
  },
  {
    name: "token use consumed twice",
    story: "the next leader charges a limited-use token again for a request that it resumes",
    patches: [{ file: LOOP, find: "{ ...request, consumedUse: interruption.use }", replace: "request" }],
  },
];
