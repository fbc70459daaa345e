import { test } from "node:test";
import { POLICY_DIFFERENCES } from "#test/compare/policy-differences.ts";
import { checkPage, madeTable } from "#test/security/made-tables.ts";

test("the compatibility page lists the intended differences in policies", () => {
  const rows = POLICY_DIFFERENCES.map(({ row }) => row);
  checkPage("get-started/vault-compatibility.md", () => madeTable(["Case", "Vault", "Coffer"], rows));
});
