// `npm run compare -- --vault /path/to/vault [--only word] [--brief]`: starts a fresh Coffer and a fresh Vault of HashiCorp's program,
// asks both the same questions, lets that program's Agent and Proxy work with each, and prints where a client would notice
// a difference. Exits 1 when there is one. VAULT_PROGRAM names the program too.
//
// `--ours http://127.0.0.1:8200 --against http://127.0.0.1:8300` takes servers that run, uninitialized: OpenBao, or another build.
//
// It starts what the servers work with, on loopback: databases, a directory, a Kubernetes API.
import { join } from "node:path";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { differences } from "#test/compare/compare-steps.ts";
import { ComparedServer } from "#test/compare/compared-server.ts";
import { printed } from "#test/compare/differences.ts";
import { SharedServers } from "#test/compare/shared-servers.ts";
import type { Step } from "#test/compare/step.ts";
import { BASIC_STEPS, FURTHER_STEPS, SEALING_STEPS } from "#test/compare/steps.ts";
import { watchAgents } from "#test/compare/vault-agent.ts";
import { FreshServer } from "#test/compare/vault-program.ts";

const given = readOptions({ ours: "", against: "", vault: "", only: "", brief: false });
const program = given.vault || (given.against === "" ? (process.env.VAULT_PROGRAM ?? "") : "");
if (program === "" && (given.ours === "" || given.against === ""))
  leave(
    2,
    "--vault is HashiCorp's program; or --ours and --against are addresses of two fresh, uninitialised servers",
  );

await using started = new AsyncDisposableStack();
const begin = async (path: string) => started.use(await FreshServer.start(path)).address;
const ours = new ComparedServer(given.ours || (await begin(join(import.meta.dirname, "../../bin/coffer"))));
const theirs = new ComparedServer(given.against || (await begin(program)));
const shared = started.use(await SharedServers.start());
await shared.introduceTo(ours, "of_1");
await shared.introduceTo(theirs, "of_2");

const isVault = program !== "";
let compared = 0;
let differing = 0;
await compare(BASIC_STEPS);
if (isVault) await compareAgents();
await compare(FURTHER_STEPS);
await compare(SEALING_STEPS);
console.log(`\n${compared} requests compared, ${differing} answered differently`);
process.exitCode = differing === 0 ? 0 : 1;

async function compare(steps: readonly Step[]): Promise<void> {
  const isAsked = ({ path }: Step) => path.includes(given.only);
  for await (const difference of differences({ ours, theirs, isVault }, steps, isAsked)) {
    compared++;
    if (!difference) continue;
    differing++;
    console.log(printed(difference, given.brief));
  }
}

async function compareAgents(): Promise<void> {
  const [mine = [], other = []] = await Promise.all(
    [ours, theirs].map(({ address, kept }) =>
      watchAgents({ program, address, token: kept.get("root") ?? "" }),
    ),
  );
  for (const line of other.filter((one) => !mine.includes(one))) {
    differing++;
    console.log(`\nVault's programs do not with ours: ${line}`);
  }
}
