import { missingClocks } from "#test/cluster/faked-clocks.ts";
import * as hosts from "#test/conditions/of-hosts.ts";
import { runTrials } from "#test/conditions/trial.ts";
import { postgresqlMissing } from "#test/databases/postgresql.ts";
import { hasCommit } from "../../../bench/beside/commit-tree.ts";

const withoutRoot = process.getuid?.() !== 0 && "mounting a volume needs root";
const withoutRelease = !hasCommit(hosts.OLDEST_RELEASE) && "this clone lacks the release";

runTrials(hosts.HostWorld.start, hosts.OF_HOSTS, withoutRoot || missingClocks());
runTrials(hosts.PeerWorld.start, hosts.OF_SEALS);
runTrials(hosts.startShamir, hosts.OF_SHAMIR);
runTrials(hosts.StoreWorld.start, hosts.OF_STORES, postgresqlMissing());
runTrials(hosts.startSites, hosts.OF_SITES);
runTrials(hosts.VersionWorld.start, hosts.OF_VERSIONS, withoutRelease);
