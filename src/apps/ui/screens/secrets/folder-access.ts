// An application's read access to a folder: a policy, and a role that assigns it.
import { send } from "../../api/client.ts";
import { type JsonObject, textOf } from "../../api/json.ts";
import { dataAt, unless } from "../../api/read.ts";
import { existsError, mayCreate } from "../../parts/safe-write.ts";
import type { Mount } from "../../state/mounts.ts";

export interface FolderAccess {
  readonly method: Mount;
  /** Of both the policy and the role. */
  readonly name: string;
  readonly policy: string;
  readonly role: JsonObject;
}

export interface AppRoleLogin {
  readonly roleId: string;
  readonly secretId: string;
}

/** @returns `undefined` if a policy would read the path as a pattern, and so allow other folders */
export function folderPolicy(
  { path, version }: Pick<Mount, "path" | "version">,
  folder: string,
): string | undefined {
  if (/\*|(^|\/)\+\/|\{\{|\$\{/.test(path + folder)) return undefined;
  const rule = (part: string, capabilities: string): string =>
    `path ${JSON.stringify(`${path}${part}${folder}*`)} {\n  capabilities = [${capabilities}]\n}\n`;
  return version === 2 ? rule("data/", '"read"') + rule("metadata/", '"list"') : rule("", '"read", "list"');
}

export function rolePath({ method, name }: FolderAccess): string {
  return `${method.path}role/${name}`;
}

/** @returns false if the user declines. @throws Error if the role, or another policy, has the name */
export async function createAccess(access: FolderAccess): Promise<boolean> {
  const { name, policy, role } = access;
  if (!(await mayCreate(rolePath(access), rolePath(access)))) return false;
  const path = `sys/policies/acl/${name}`;
  // An attempt whose role was rejected has left the same policy.
  const stored = await unless([403, 404], dataAt(path, { isQuiet: true }));
  if (!stored) await send({ method: "POST", path, body: { policy, cas: 0 } });
  else if (stored.policy !== policy) throw existsError(path);
  await send({ method: "POST", path: rolePath(access), body: role });
  return true;
}

export async function issueLogin(access: FolderAccess): Promise<AppRoleLogin> {
  const { role_id } = await dataAt(`${rolePath(access)}/role-id`);
  const { data } = await send({ method: "POST", path: `${rolePath(access)}/secret-id`, body: {} });
  return { roleId: textOf(role_id), secretId: textOf(data.secret_id) };
}
