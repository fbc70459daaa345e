// The accounts contract, against mocks that validate, paginate and throttle as IAM and RAM do.
import { test } from "node:test";
import { CLOUDS, strictRow } from "#test/clouds/strict-worlds.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { ACCOUNTS_CASES } from "./accounts-contract.ts";

const SEED = 7;

for (const { name, check } of ACCOUNTS_CASES)
  for (const cloud of CLOUDS) test(`${name}: ${cloud}`, () => check(strictRow(cloud), seededRandom(SEED)));
