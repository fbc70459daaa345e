// `@azure/identity` and `google-auth-library` judge which identity Coffer chooses in real environments. Both
// sides use their default addresses, so they run in a network namespace that contains only mocks.
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import type { TokenChoices } from "#test/clouds/credential-chain/token-choices.ts";
import { TOKEN_ENVIRONMENTS } from "#test/clouds/credential-chain/token-environments.ts";
import { inOwnNetwork, withoutOwnNetwork } from "#test/own-network.ts";

const PROGRAM = join(import.meta.dirname, "../support/clouds/credential-chain/token-choices.ts");

describe("the credential chains of Azure and Google Cloud", { skip: withoutOwnNetwork() }, () => {
  let choices: TokenChoices;
  before(async () => {
    choices = await inOwnNetwork(PROGRAM);
  });

  for (const { cloud, name, token, kept = token } of TOKEN_ENVIRONMENTS)
    test(`${cloud}: ${name}`, () => {
      assert.deepEqual(choices[`${cloud}: ${name}`], { vendor: token, seal: kept, mount: kept });
    });
});
