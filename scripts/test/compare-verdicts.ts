// `npm run compare -- verdicts --vault /path/to/vault [--only word]`: compares the verdicts of a fresh Coffer
// and a fresh Vault for minimal policies. Exits with 1 if they differ in a way that is not intended.
import { join } from "node:path";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { ComparedServer } from "#test/compare/compared-server.ts";
import { PolicyVerdicts } from "#test/compare/policy-verdicts.ts";
import { FreshServer } from "#test/compare/vault-program.ts";

const given = readOptions({ vault: process.env.VAULT_PROGRAM ?? "", only: "" });
if (given.vault === "") leave(2, "--vault: expected the path of the Vault binary");

await using ours = await FreshServer.start(join(import.meta.dirname, "../../bin/coffer"));
await using theirs = await FreshServer.start(given.vault);
const verdicts = new PolicyVerdicts(new ComparedServer(ours.address), new ComparedServer(theirs.address));
let differing = 0;
for await (const finding of verdicts.unexpected(given.only)) {
  differing++;
  console.log(finding);
}
console.log(`${verdicts.compared} verdicts compared, ${differing} unintended differences`);
process.exitCode = differing === 0 ? 0 : 1;
