// A role defined by a CEL program, as in OpenBao: it gets the claims, and returns the grant.
import type { CelProgram } from "#sdk/framework/cel/cel-program.ts";
import type { Leeways } from "#sdk/framework/jwt/token-time.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

export interface ProgramRole {
  program: CelProgram;
  /** The error message if the program rejects a login without a reason. */
  message: string;
  boundAudiences: readonly string[];
  leeways: Leeways;
}

export const programRoleRecord = shared(jsonRecord<ProgramRole>("jwt-cel-role", 1));
export const PROGRAM_ROLES = "cel/role/";

export function readProgramRole(storage: ReadStorageView, name: string): ProgramRole | undefined {
  return storage.read(programRoleRecord, PROGRAM_ROLES + name);
}
