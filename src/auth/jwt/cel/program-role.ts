// A role whose conditions are a program in CEL, as in OpenBao: it sees the claims, and makes the grant.

import type { CelProgram } from "#sdk/framework/cel/cel-program.ts";
import type { Leeways } from "#sdk/framework/jwt/token-time.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface ProgramRole {
  program: CelProgram;
  /** The answer to a login that the program refuses without a reason. */
  message: string;
  boundAudiences: readonly string[];
  leeways: Leeways;
}

export const programRoleRecord = jsonRecord<ProgramRole>("jwt-cel-role", 1);
export const PROGRAM_ROLES = "cel/role/";

export function readProgramRole(storage: ReadStorageView, name: string): ProgramRole | undefined {
  return storage.read(programRoleRecord, PROGRAM_ROLES + name);
}
