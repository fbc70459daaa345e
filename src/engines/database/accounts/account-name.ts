// The name of a dynamic account, from the connection's username template.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { hasRandomPart, renderName } from "#lib/templates/render-name.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import type { ConnectionRecord } from "../config/connection-record.ts";
import { pluginOf } from "../plugins/all.ts";

export interface AccountName {
  /** Empty if the plugin chooses the name. */
  readonly username: string;
  /** The template produced a random part, so no later lease gets the same account. */
  readonly isRandom: boolean;
}

export async function accountName(
  { plugin, details }: ConnectionRecord,
  { displayName, role }: { displayName: string; role: string },
  wallMs: number,
): Promise<AccountName> {
  if (pluginOf(plugin).namesAccounts) return { username: "", isRandom: false };
  const template = String(details.username_template ?? "") || pluginOf(plugin).defaultName;
  const facts = { DisplayName: displayName, RoleName: role };
  const username = await renderName(template, facts, wallMs);
  if (username === "") throwInvalid("username_template: the resulting name is empty");
  return { username, isRandom: await hasRandomPart(template, facts, wallMs) };
}

const WHOLE_DEFAULT = /^v[-_].*[-_][a-z0-9]{20}[-_]\d{9,10}$/i;
/** MySQL's defaults truncate the random part. By the name's length: how much of the role precedes it. */
const ROLE_LENGTHS: Readonly<Record<number, number>> = { 16: 4, 32: 10 };

/** Whether a default template made the name. Unlike `isGeneratedName`, it rejects `v_ann_readonly`. */
export function isDefaultName(username: string, role: string): boolean {
  if (WHOLE_DEFAULT.test(username)) return true;
  const length = ROLE_LENGTHS[username.length];
  return length !== undefined && isGeneratedName(username) && username.includes(`-${role.slice(0, length)}-`);
}
