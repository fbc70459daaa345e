import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { checkedProgram, programField, runProgram } from "#sdk/framework/cel/cel-program.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { givesAnyRight, narrowing } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { faultOf } from "../identity.ts";
import { readConfig } from "../jwt-config.ts";
import { loginFields, loginRole, verifiedClaims } from "../login-path.ts";
import { type Jwt, leewayFields, leewaySettings, NEW_ROLE } from "../role.ts";
import { GRANT_TYPES, grantOfProgram } from "./program-grant.ts";
import { PROGRAM_ROLES, type ProgramRole, programRoleRecord, readProgramRole } from "./program-role.ts";

const roleFields = {
  name: text("Name of the role, case-insensitive."),
  cel_program: givesAnyRight(programField.cel_program),
  message: text("Message for denied logins if the program returns no reason."),
  bound_audiences: narrowing(textList("Allowed audiences of tokens. Default: the program decides.")),
  ...leewayFields,
};
type RoleWrite = WriteCall<typeof roleFields>;

const rolesPath = namesPath<Jwt>({
  pattern: "cel/role",
  summary: "List CEL roles.",
  list: ({ storage, fields }) => storage.list(PROGRAM_ROLES, fields),
});

const rolePath = definePath<Jwt>()(roleFields, {
  pattern: "cel/role/:name",
  takesBounds: true,
  caseless: ["name"],
  summary: "Manage a CEL role, whose program evaluates the token's claims.",
  exists: (_jwt, { storage, fields }) => readProgramRole(storage, fields.name ?? "") !== undefined,
  operations: {
    read: reads((_jwt, { storage, fields }) => {
      const role = readProgramRole(storage, fields.name ?? "");
      return role && { data: describe(fields.name ?? "", role) };
    }),
    update: writes((_jwt, call) => save(call, undefined), {
      summary: "Create or replace a role.",
    }),
    patch: writes(change, { summary: "Change some settings of a role." }),
    delete: writes((_jwt, { storage, fields }) => void storage.delete(PROGRAM_ROLES + (fields.name ?? "")), {
      summary: "Delete a role. Its tokens stay valid, but cannot be renewed.",
    }),
  },
});

export const celRolePaths = [rolesPath, rolePath];

function describe(name: string, role: ProgramRole): JsonObject {
  return {
    name,
    cel_program: role.program as unknown as JsonObject,
    message: role.message,
    bound_audiences: role.boundAudiences,
    ...leewaySettings.describe(role.leeways),
  };
}

function change(_jwt: Jwt, call: RoleWrite): Promise<Response> {
  const before = readProgramRole(call.storage, call.fields.name ?? "");
  if (!before) throw new VaultError("not_found", "there is no such role");
  return save(call, before);
}

async function save({ storage, fields }: RoleWrite, before: ProgramRole | undefined): Promise<Response> {
  const { name = "", cel_program: given } = fields;
  const role: ProgramRole = {
    program: given === undefined && before ? before.program : await checkedProgram(given),
    message: fields.message ?? before?.message ?? "",
    boundAudiences: fields.bound_audiences ?? before?.boundAudiences ?? [],
    leeways: leewaySettings.after(before?.leeways ?? leewaySettings.first, fields),
  };
  storage.write(programRoleRecord, PROGRAM_ROLES + name, role);
  return { data: describe(name, role) };
}

export const celLoginPath = definePath<Jwt>()(loginFields, {
  pattern: "cel/login",
  loginRole,
  access: "none",
  summary: "Log in with a JWT and a CEL role.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

async function login(jwt: Jwt, { storage, fields }: WriteCall<typeof loginFields>): Promise<Response> {
  const config =
    readConfig(storage) ?? throwInvalid("could not load configuration: write the mount's config first");
  const roleName = (fields.role || config.defaultRole).toLowerCase();
  if (roleName === "") throwInvalid("missing role");
  const role = readProgramRole(storage, roleName) ?? throwInvalid("role could not be found");
  const token = (fields.jwt ?? "").trim();
  if (token === "") throwInvalid("missing token");
  const claims = await verifiedClaims(jwt, config, token);
  const { boundAudiences, leeways } = role;
  // Only these rules of ordinary roles apply; the program checks the rest.
  const rules = { ...NEW_ROLE, boundAudiences, leeways };
  const nowMs = jwt.wallMs();
  const fault = faultOf(claims, { config, role: rules, nowSeconds: nowMs / 1000 });
  if (fault !== undefined) throwInvalid(fault);
  const verdict = await runProgram(role.program, {
    types: GRANT_TYPES,
    variables: { claims, now: new Date(nowMs), operation: "update" },
  });
  if ("message" in verdict) return { auth: grantOfProgram(verdict.message, roleName) };
  const reason = verdict.rejection || role.message || "its program denied the login";
  return throwInvalid(`role ${JSON.stringify(roleName)} denied this login: ${reason}`);
}
