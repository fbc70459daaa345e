// The accounts contract, against mocks that validate, paginate and throttle as the clouds do.
import { test } from "node:test";
import { STRICT_JSON_ROWS } from "#test/clouds/strict-json-clouds.ts";
import { CLOUDS, strictRow } from "#test/clouds/strict-worlds.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { ACCOUNTS_CASES } from "./accounts-contract.ts";

const SEED = 7;

for (const { name, check } of ACCOUNTS_CASES)
  for (const cloud of CLOUDS) test(`${name}: ${cloud}`, () => check(strictRow(cloud), seededRandom(SEED)));

for (const { name, check } of ACCOUNTS_CASES)
  for (const row of STRICT_JSON_ROWS)
    test(`${name}: ${row.engine.type} ${row.secret}`, () => check(row, seededRandom(SEED)));
