import {
  CrashWorld,
  OF_CRASHES,
  OF_MEMBERS,
  OF_MEMBERSHIP,
  OF_PORTS,
  PortWorld,
  startMembers,
  startWithStaleReads,
} from "#test/conditions/of-members.ts";
import { runTrials } from "#test/conditions/trial.ts";

runTrials(startMembers, OF_MEMBERS);
runTrials(startWithStaleReads, OF_MEMBERSHIP);
runTrials(PortWorld.start, OF_PORTS);
runTrials(CrashWorld.start, OF_CRASHES);
