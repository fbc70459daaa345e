// A configuration write may carry a wrong password, as when Terraform sends the original one again. The
// rotated passwords that it replaces are retained until the next rotation, since nobody else knows them.
import { areKnownServers } from "#sdk/framework/stored-secret.ts";
import type { CredentialInForce } from "#sdk/logical/effects/credentials.ts";
import type { CredentialEntry, RetainedPassword } from "./rotation.ts";

/** Each costs a failed login while the written password is wrong. One write retains at most three. */
const MAX_RETAINED = 9;

/** @param written the password that replaces those of `entry` */
export function retainedAfter(
  entry: CredentialEntry,
  written: string,
  { before, after }: NonNullable<CredentialInForce["login"]>,
): RetainedPassword[] {
  const { current, next, previous, retained = [] } = entry;
  const isRotated = previous !== undefined || (next !== undefined && next !== current);
  const replaced = [...new Set(isRotated ? [next, current, previous] : [])].flatMap((password) =>
    password ? [{ password, ...before }] : [],
  );
  const all = [...replaced, ...retained].map((one) => ({
    ...one,
    // One for another account or server is not sent, but is usable again when the write is undone.
    isUsable: written !== "" && one.account === after.account && areKnownServers(one.servers, after.servers),
  }));
  return all.filter(({ password }) => password !== written).slice(0, MAX_RETAINED);
}
