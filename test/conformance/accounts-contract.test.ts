// Every engine that makes accounts on other servers, or changes their passwords, passes the contract about that. `npm run guard -- --accounts`
// goes on with other seeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ACCOUNTS_ROWS, LIBRARY, PASSWORDS_ROWS } from "#test/accounts/counterparts-of-engines.ts";
import { ROOT_ROWS, STATIC_ROWS } from "#test/accounts/counterparts-with-logins.ts";
import { ENGINES } from "#test/all-engines.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { ACCOUNTS_CASES, LOANS_CASES, PASSWORDS_CASES } from "./accounts-contract.ts";
import "./accounts-contract-clouds.ts";
import { ROOT_CASES, STATIC_CASES } from "./accounts-contract-rotations.ts";

const SEED = 7;

test("every kind of account that an engine makes has its row", () => {
  const made = ENGINES.flatMap(({ type, secrets = [] }) =>
    secrets.filter(({ isExternal }) => isExternal).map(({ name }) => `${type} ${name}`),
  );
  const known = ACCOUNTS_ROWS.map(({ engine, secret }) => `${engine.type} ${secret}`);
  assert.deepEqual(known.toSorted(), made.toSorted());
});

for (const { name, check } of ACCOUNTS_CASES)
  for (const row of ACCOUNTS_ROWS)
    test(`${name}: ${row.engine.type} ${row.secret}`, () => check(row, seededRandom(SEED)));

for (const { name, check } of PASSWORDS_CASES)
  for (const row of PASSWORDS_ROWS) test(`${name}: ${row.engine.type}`, () => check(row, seededRandom(SEED)));

for (const { name, check } of ROOT_CASES)
  for (const row of ROOT_ROWS) test(`${name}: ${row.name}`, () => check(row, seededRandom(SEED)));

for (const { name, check } of STATIC_CASES)
  for (const row of STATIC_ROWS) test(`${name}: ${row.name}`, () => check(row, seededRandom(SEED)));

for (const { name, check } of LOANS_CASES) test(name, () => check(LIBRARY, seededRandom(SEED)));
