// Vault splits a role's lists only at commas and does not trim all of them, so some items match nothing.
import type { VaultRecord } from "#sdk/logical/vault-import.ts";

/** Selects the items that have an effect in Vault. The list is not just `*`. */
type Selector = (items: readonly string[]) => readonly string[];

const isOneLine = (item: string) => !/[\r\n]/.test(item.trim());
const isExact = (item: string) => item === item.trim() && isOneLine(item);
/** Only a list that is exactly `*` is a wildcard in Vault, so no other list may become one. */
const unlessWildcard: Selector = (items) => (items.join().trim() === "*" ? [] : items);
const names: Selector = (items) => unlessWildcard(items.filter(isOneLine));
const options: Selector = (items) => unlessWildcard(items.filter(isExact));

/** Vault denies the request when it reaches a CIDR that it cannot parse. */
const networks: Selector = (items) => {
  const invalid = items.findIndex((item) => !isExact(item));
  return invalid < 0 ? items : items.slice(0, invalid);
};

const CA_LISTS = {
  default_user: (items) => items.filter(isOneLine),
  allowed_users: names,
  allowed_domains: names,
  allowed_extensions: options,
  allowed_critical_options: options,
} satisfies Record<string, Selector>;
const OTP_LISTS = { allowed_users: names, cidr_list: networks };

/** Returns the settings that must change so that the role allows no more than it does in Vault. */
export function effectiveLists(
  record: VaultRecord,
  report: (what: string, reason: string) => void,
): Readonly<Record<string, string>> {
  const changed: Record<string, string> = {};
  for (const [field, select] of Object.entries(record.key_type === "ca" ? CA_LISTS : OTP_LISTS)) {
    const list: string = record[field] ?? "";
    const items = list.split(",");
    const kept = list === "*" ? items : select(items);
    if (kept.length === items.length) continue;
    changed[field] = kept.join();
    report(`items with whitespace in ${field}`, "they match nothing on the old server");
  }
  if (!(record.exclude_cidr_list ?? "").split(",").every(isExact)) {
    changed.cidr_list = "";
    report("cidr_list", "the old server denies every address, because exclude_cidr_list has whitespace");
  }
  const { default_user: user, allowed_users: users } = { ...record, ...changed };
  // Coffer would allow the default user.
  if (record.key_type === "ca" && user && !/[^\s,]/.test(users ?? "")) {
    changed.default_user = "";
    report("default_user", "the old server denies that user, because allowed_users is empty");
  }
  return changed;
}
