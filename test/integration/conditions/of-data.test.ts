import { missingClocks } from "#test/cluster/faked-clocks.ts";
import { DatabaseWorld, OF_DATA, OF_DATABASES, startOneNode } from "#test/conditions/of-data.ts";
import { runTrials } from "#test/conditions/trial.ts";
import { postgresqlMissing } from "#test/databases/postgresql.ts";

runTrials(startOneNode, OF_DATA);
runTrials(DatabaseWorld.start, OF_DATABASES, postgresqlMissing() || missingClocks());
