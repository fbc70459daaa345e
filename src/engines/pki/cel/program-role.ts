// cel/roles: roles whose CEL program defines the certificate. No other role rule limits them.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { type CelProgram, checkedProgram, programField } from "#sdk/framework/cel/cel-program.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { PkiMount } from "../pki-mount.ts";

interface ProgramRole {
  readonly program: CelProgram;
}
const roleRecord = jsonRecord<ProgramRole>("pki-cel-role", 1);
const FOLDER = "cel/role/";
const roleFields = { name: text("Name of the role."), ...programField };
type RoleWrite = WriteCall<typeof roleFields>;

const rolesPath = namesPath<PkiMount>({
  pattern: "cel/roles",
  summary: "List CEL roles.",
  list: ({ cachedStorage, fields }) => cachedStorage.list(FOLDER, fields),
});

const rolePath = definePath<PkiMount>()(roleFields, {
  takesBounds: true,
  pattern: "cel/roles/:name",
  alsoDeniedBy: (path) => path.replace("cel/", ""),
  summary: "Manage a CEL role, whose program decides which certificates to issue.",
  exists: (_mount, { cachedStorage, fields }) => cachedStorage.has(FOLDER + (fields.name ?? "")),
  operations: {
    read: reads((_mount, { cachedStorage, fields: { name = "" } }) => {
      const role = cachedStorage.read(roleRecord, FOLDER + name);
      return role && { data: shown(name, role) };
    }),
    update: writes((_mount, call) => save(call), { summary: "Create or replace a role." }),
    patch: writes(
      (_mount, call) => {
        const { name = "", cel_program: given } = call.fields;
        const before = call.cachedStorage.read(roleRecord, FOLDER + name);
        if (!before) throw new VaultError("not_found", "there is no such role");
        return given === undefined ? { data: shown(name, before) } : save(call);
      },
      { summary: "Change the program of a role." },
    ),
    delete: writes(
      (_mount, { cachedStorage, fields }) => void cachedStorage.delete(FOLDER + (fields.name ?? "")),
      {
        summary: "Delete a role. Its certificates stay valid.",
      },
    ),
  },
});

export const programRolePaths = [rolesPath, rolePath];

function shown(name: string, { program }: ProgramRole): JsonObject {
  return { name, cel_program: program as unknown as JsonObject };
}

async function save({ cachedStorage, fields }: RoleWrite): Promise<Response> {
  const { name = "" } = fields;
  const role = { program: await checkedProgram(fields.cel_program) };
  cachedStorage.write(roleRecord, FOLDER + name, role);
  return { data: shown(name, role) };
}

export function requireProgram(cachedStorage: ReadStorageView, name: string): CelProgram {
  const role = cachedStorage.read(roleRecord, FOLDER + name);
  return role?.program ?? throwInvalid("unknown role: write it to cel/roles/<name> first");
}
