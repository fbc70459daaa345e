import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";

if (WHY_READS_ARE_UNVERIFIED && process.env.COFFER_CI)
  throw new Error(`${WHY_READS_ARE_UNVERIFIED}: CI needs it (npm run build:leveldb)`);

/** The `skip` option of tests that need the patched LevelDB binding. */
export const withoutPatchedBinding: string | false = WHY_READS_ARE_UNVERIFIED ?? false;
