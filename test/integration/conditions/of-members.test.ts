import { OF_JOINING, OF_MEMBERS, startMembers } from "#test/conditions/of-members.ts";
import { runTrials } from "#test/conditions/trial.ts";

runTrials(startMembers, OF_MEMBERS);
runTrials(startMembers, OF_JOINING);
