// `npm run guard [-- --minutes 120 --seed 7]` looks for access that no policy gave, with one seed after
// another. It splits its time between two suites; `--model` or `--routes` selects one.
//
// The model: random users in random namespaces send requests to a fresh server, and a small model of the
// manual's rules predicts each response. A difference is minimized and printed.
// `--address http://127.0.0.1:8300 --token root` runs it against another server, such as OpenBao; `--vault`
// leaves out what Vault's free edition lacks or deliberately does differently.
//
// The routes: docs/internals/authorization-tests.md. `--phases policies,revocation` runs only those phases.
//
// `--accounts` instead tests the external systems on which engines create accounts: they lag, respond late
// and lose responses, and no account may be left behind.
import { readOptions } from "#test/command/read-options.ts";
import { playWorlds } from "#test/guard/find-difference.ts";
import { checkRoutes } from "#test/guard/routes/run.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { playAccounts } from "../../test/conformance/accounts-contract.ts";

const { minutes, seed, address, token, vault, worlds, accounts, model, routes, phases } = readOptions({
  minutes: 1,
  seed: Date.now() % 1e9,
  worlds: undefined,
  address: "",
  token: "root",
  vault: false,
  accounts: false,
  model: false,
  routes: false,
  phases: "",
});

/** A server has limits, such as 1,000 MFA methods, which hours of worlds would reach. */
const WORLDS_A_SERVER = 400;

type GoesOn = (played: number) => boolean;

let differing = 0;
const report = (difference: string): void => {
  differing++;
  console.log(`\n${difference}`);
};

async function playModel(goesOn: GoesOn): Promise<number> {
  const round = { seed, isForVault: vault, report };
  if (address !== "") return await playWorlds({ address, rootToken: token }, { ...round, goesOn });
  let played = 0;
  while (goesOn(played)) {
    await using server = await ServerProcess.start({ dev: [`-dev-root-token-id=${token}`] });
    played += await playWorlds(
      { address: server.address, rootToken: token },
      { ...round, seed: seed + played, goesOn: (count) => count < WORLDS_A_SERVER && goesOn(played + count) },
    );
  }
  return played;
}

async function playRoutes(goesOn: GoesOn): Promise<number> {
  let played = 0;
  for (; goesOn(played); played++) {
    const findings = await checkRoutes({
      seed: seed + played,
      phases: phases ? phases.split(",") : undefined,
    });
    for (const violation of findings.violations()) report(`seed ${seed + played}: ${violation}`);
  }
  return played;
}

function selectSuites(): Record<string, (goesOn: GoesOn) => Promise<number>> {
  if (accounts) return { accounts: (goesOn) => playAccounts(seed, { goesOn, report }) };
  if (model || vault || address !== "") return { model: playModel };
  return routes ? { routes: playRoutes } : { model: playModel, routes: playRoutes };
}

const suites = Object.entries(selectSuites());
for (const [name, play] of suites) {
  const [endsAt, earlier] = [Date.now() + (minutes * 60_000) / suites.length, differing];
  const played = await play((count) => Date.now() < endsAt && (worlds === undefined || count < worlds));
  console.log(`${name}, seed ${seed}: ${played} worlds, ${differing - earlier} differences`);
}
process.exitCode = differing === 0 ? 0 : 1;
