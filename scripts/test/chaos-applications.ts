// `npm run chaos -- applications [--seed S] [--seeds N] [--program bin/coffer]`: applications keep using their
// credentials during failovers, rotations and restarts. docs/decisions/test-suites.md has the rules.
// With `--minutes 90`, the incidents repeat, and the resources of nodes and agents must level off.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { runApplications } from "#test/applications/run-applications.ts";
import { missingClocks } from "#test/cluster/faked-clocks.ts";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { vaultProgram } from "#test/compare/vault-program.ts";
import { mysqlMissing } from "#test/databases/mysql.ts";
import { pgbouncerMissing } from "#test/databases/pgbouncer.ts";
import { postgresqlMissing } from "#test/databases/postgresql.ts";

const options = readOptions({ seed: Date.now() % 1_000_000, seeds: 1, minutes: 0, program: "bin/coffer" });
const missing = postgresqlMissing() || pgbouncerMissing() || mysqlMissing() || missingClocks();
if (missing) leave(2, missing);
const vault = vaultProgram() ?? leave(2, "Vault is not installed: run .ci/install, or set VAULT_PROGRAM");
const programs = { coffer: resolve(options.program), vault };
const say = (line: string): void => console.log(`${new Date().toISOString().slice(11, 19)} ${line}`);
// Exit handlers stop the servers.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(2));

for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-applications-"));
  const hasPassed = await runApplications({ seed, minutes: options.minutes, folder, programs, say }).catch(
    console.error,
  );
  say(hasPassed ? `seed ${seed} passed` : `seed ${seed} failed; data and logs: ${folder}`);
  if (hasPassed) rmSync(folder, { recursive: true, force: true });
  else process.exitCode = 1;
}
