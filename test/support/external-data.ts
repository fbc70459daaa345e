// Other projects' test data stays out of the repository.
// docs/internals/test-programs.md describes the directory.
import { existsSync } from "node:fs";
import { resolve } from "node:path";

const DATA_SETS = [
  "api-models",
  "raft-traces",
  "vectors/charts",
  "vectors/injector",
  "vectors/templates",
  "vectors/terraform",
] as const;

interface ExternalData {
  readonly folder: string;
  /** For node:test. */
  readonly skip: string | false;
}

export function externalData(name: (typeof DATA_SETS)[number]): ExternalData {
  const root = process.env.COFFER_TEST_DATA;
  if (!root) return { folder: name, skip: "COFFER_TEST_DATA is not set" };
  const folder = resolve(root, name);
  return { folder, skip: !existsSync(folder) && `COFFER_TEST_DATA has no ${name}` };
}

/** `undefined`: every data set is present. */
export function missingExternalData(): string | undefined {
  return DATA_SETS.map((name) => externalData(name).skip).find((skip) => skip !== false);
}
