// Vault is a second client of the Azure and Google Cloud mocks, so that they do not only share Coffer's
// assumptions. Each server runs in a network namespace that contains only the mocks.
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { SCENARIOS } from "#test/clouds/second-client/scenarios.ts";
import { vaultProgram } from "#test/compare/vault-program.ts";
import { inOwnNetwork, withoutOwnNetwork } from "#test/own-network.ts";

const OUTCOMES = join(import.meta.dirname, "../support/clouds/second-client/outcomes.ts");
const COFFER = join(import.meta.dirname, "../../bin/coffer");
const program = vaultProgram();
const skip = program
  ? withoutOwnNetwork()
  : "HashiCorp's vault is not on this machine: name it in VAULT_PROGRAM";

type Outcomes = Readonly<Record<string, object>>;

describe("Azure and Google Cloud beside Vault", { skip }, () => {
  let ours: Outcomes;
  let theirs: Outcomes;
  before(async () => {
    [ours, theirs] = await Promise.all([
      inOwnNetwork<Outcomes>(OUTCOMES, COFFER),
      inOwnNetwork<Outcomes>(OUTCOMES, program ?? ""),
    ]);
  });

  for (const { name, outcome, vault } of SCENARIOS)
    test(vault ? `${name} (${vault.reason})` : name, () => {
      const expected = { coffer: outcome, vault: { ...outcome, ...vault?.outcome } };
      assert.deepEqual({ coffer: ours[name], vault: theirs[name] }, expected);
    });
});
