// Collects everything that expires or needs rotation: certificates, keys, passwords, secrets.

import { send } from "../../api/client.ts";
import { type JsonObject, listOf, objectOf, textOf, textsOf } from "../../api/json.ts";
import { orEmpty } from "../../api/read.ts";
import { sendIfAllowed } from "../../state/capabilities.ts";
import { knownMounts } from "../../state/mounts.ts";
import { END_OF_DAY, t } from "../../texts/texts.ts";

export interface ExpiringItem {
  readonly name: string;
  readonly kind: "certificate" | "secret";
  /** Below /ui/. */
  readonly to: string;
  /** Empty if unknown. */
  readonly owner: string;
  readonly ends: string;
}

/** `login`: the engine's own credential. `account`: an account on an external system. */
export type RotatedKind = "login" | "account" | "barrier" | "unseal" | "recovery" | "key" | "token";

export interface KeptCredential {
  readonly name: string;
  readonly to: string;
  readonly kind: RotatedKind;
  /** The command that renews it; empty if there is none. */
  readonly renew: string;
  readonly changed: string;
  /** Empty if it is not rotated automatically. */
  readonly next: string;
  readonly isRejected: boolean;
}

/** Certificates per response. */
const PAGE = 1000;

/** Certificates of all mounts that expire within 30 days. */
export async function expiringCertificates(signal: AbortSignal): Promise<readonly ExpiringItem[]> {
  const mounts = (await knownMounts()).filter(({ type }) => type === "pki");
  const found = mounts.map(async ({ path }) => {
    // Issuers are public, so no policy names this path.
    const issuers = await orEmpty(send({ method: "LIST", path: `${path}issuers`, signal, isQuiet: true }));
    const issued = await certificatesOf(path, signal);
    const isIssued = (serial: string): boolean => issued.some(({ to }) => to.endsWith(`/${serial}`));
    return [...expiringIssuers(path, issuers, isIssued), ...issued];
  });
  return (await Promise.all(found)).flat();
}

const MONTH_MS = 30 * 86_400_000;

/**
 * A mount's certificates omit the issuers that were signed elsewhere. After it expires, only the default
 * issuer needs attention.
 */
export function expiringIssuers(
  mount: string,
  { key_info }: JsonObject,
  isListed: (serial: string) => boolean,
): readonly ExpiringItem[] {
  return Object.entries(objectOf(key_info)).flatMap(([id, info]) => {
    const { issuer_name, is_default, serial_number, not_after, revoked } = objectOf(info);
    const ends = textOf(not_after);
    const left = Date.parse(ends) - Date.now();
    if (!(left < MONTH_MS && (left > 0 || is_default)) || revoked || isListed(textOf(serial_number)))
      return [];
    const name = `${mount}issuer/${issuer_name || id}`;
    return [{ kind: "certificate", to: `secrets/${mount}issuer/${id}`, owner: "", name, ends }];
  });
}

async function certificatesOf(mount: string, signal: AbortSignal): Promise<readonly ExpiringItem[]> {
  const path = `${mount}certs/expiring`;
  const found: ExpiringItem[] = [];
  for (let after: string | undefined = ""; after !== undefined;) {
    const query = { limit: String(PAGE), ...(after !== "" && { after }) };
    const data = await orEmpty(sendIfAllowed({ method: "LIST", path, query, signal, isQuiet: true }));
    const [serials, info] = [textsOf(data.keys), objectOf(data.key_info)];
    found.push(...serials.flatMap((serial) => certificateOf(mount, serial, objectOf(info[serial]))));
    after = serials.length < PAGE ? undefined : serials.at(-1);
  }
  return found;
}

function certificateOf(mount: string, serial: string, info: JsonObject): readonly ExpiringItem[] {
  const { common_name, role, not_after, is_revoked } = info;
  if (is_revoked === true) return [];
  const to = `secrets/${mount}cert/${serial}`;
  const name = textOf(common_name) || serial;
  return [{ kind: "certificate", to, owner: textOf(role), name, ends: textOf(not_after) }];
}

/** Metadata keys that name a deadline, the most definite first. */
const DEADLINES = [/^expires_at$/, /expir|until|^ends?$/i, /valid|rotat|renew|due/i];
/** Keys such as `last_rotated` and `valid_from`. */
const PAST = /(^|[^a-z])(last|prev)|(rotat|renew|validat)ed|from|since|not.?before/i;
const DATE = /^\d{4}-\d\d-\d\d/;
const DAY = /^\d{4}-\d\d-\d\d$/;

export interface OldSecret {
  readonly path: string;
  readonly changed: string;
}

const YEAR_MS = 365 * 86_400_000;

export interface DatedSecrets {
  readonly items: readonly ExpiringItem[];
  /** Unchanged for a year. */
  readonly old: readonly OldSecret[];
  readonly checked: number;
}

/** Share of new secrets after which the list is shown again: sorting must not outlast loading. */
const SHOWN_GROWTH = 0.1;

/**
 * Secrets with an expiry date in their custom metadata, and old ones.
 * @param show called repeatedly with all results so far
 */
export async function datedSecrets(
  signal: AbortSignal,
  show: (found: DatedSecrets) => void,
): Promise<DatedSecrets> {
  const items = new Map<string, ExpiringItem>();
  const add = (mount: string, info: JsonObject): void => {
    for (const item of datedIn(mount, info)) items.set(item.name, item);
  };
  // The index has `expires_at` immediately. Other keys and old secrets need a scan of all secrets.
  for await (const { mounts } of partsOfSecrets(signal, { expiring: "true" }))
    for (const [mount, info] of mounts) add(mount, info);
  show({ items: [...items.values()], old: [], checked: 0 });
  const old: OldSecret[] = [];
  const asked = { changed_before: new Date(Date.now() - YEAR_MS).toISOString() };
  let [checked, shown] = [0, 0];
  for await (const { mounts, isLast } of partsOfSecrets(signal, asked)) {
    for (const [mount, info] of mounts) {
      checked += listOf(info.keys).length;
      add(mount, info);
      for (const [name, change] of Object.entries(objectOf(info.changes)))
        old.push({ path: mount + name, changed: textOf(objectOf(change).time) });
    }
    if (checked <= shown * (1 + SHOWN_GROWTH) && !isLast) continue;
    shown = checked;
    show({ items: [...items.values()], old: [...old], checked });
  }
  return { items: [...items.values()], old, checked };
}

/**
 * Yields the names and metadata of all secrets, a few thousand at a time, even across an election.
 * @param more further parameters of each request
 */
export async function* partsOfSecrets(signal: AbortSignal, more: Readonly<Record<string, string>>) {
  for (let after: string | undefined; after !== "";) {
    const query = { ...more, ...(after !== undefined && { after }) };
    const path = "sys/internal/ui/secrets";
    const data = await orEmpty(send({ method: "GET", path, query, signal, isBackground: true }));
    after = textOf(data.next);
    signal.throwIfAborted();
    const mounts = Object.entries(objectOf(data.mounts)).map(
      ([mount, info]) => [mount, objectOf(info)] as const,
    );
    yield { mounts, isLast: after === "" };
  }
}

/** @param info what the server says about the secrets of the mount */
export function datedIn(mount: string, info: JsonObject): readonly ExpiringItem[] {
  const deleted = new Set(textsOf(info.deleted));
  return Object.entries(objectOf(info.custom_metadata)).flatMap(([name, words]) =>
    deleted.has(name) ? [] : secretOf(mount, name, objectOf(words)),
  );
}

/** When a secret expires or is due for rotation, according to its custom metadata. */
export function deadlineOf(words: JsonObject): string | undefined {
  const isDate = (text: string): boolean => DATE.test(text) && !Number.isNaN(Date.parse(text));
  const dated = Object.keys(words).filter((word) => !PAST.test(word) && isDate(textOf(words[word])));
  const [first] = DEADLINES.flatMap((deadline) => dated.filter((word) => deadline.test(word)));
  // A rotation can be due long before the secret expires.
  const [key] = dated
    .filter((word) => word === first || /due/i.test(word))
    .sort((a, b) => Date.parse(textOf(words[a])) - Date.parse(textOf(words[b])));
  // Without a time, the date would be parsed as midnight UTC, which is the previous day in the west.
  // The server's notices use UTC for `expires_at`.
  return key && textOf(words[key]).replace(DAY, `$&${END_OF_DAY}${key === "expires_at" ? "Z" : ""}`);
}

export function hasExpired({ ends }: Pick<ExpiringItem, "ends">): boolean {
  return Date.parse(ends) < Date.now();
}

/** @returns nothing if `words` contains no date */
function secretOf(mount: string, name: string, words: JsonObject): readonly ExpiringItem[] {
  const ends = deadlineOf(words);
  if (ends === undefined) return [];
  const to = `secrets/${mount}${name}`;
  return [{ kind: "secret", to, owner: textOf(words.owner), name: mount + name, ends }];
}

const OWN = /root|bind/;
const CLUSTERS_OWN: Readonly<Record<string, string>> = {
  barrier: "cluster/",
  unseal: "cluster/",
  recovery: "cluster/",
  token: "access/tokens",
};

function kindOf(kind: string): RotatedKind {
  if (kind === "key" || Object.hasOwn(CLUSTERS_OWN, kind)) return kind as RotatedKind;
  return OWN.test(kind) ? "login" : "account";
}

/** Sorted by age, oldest first. */
export async function keptCredentials(): Promise<readonly KeptCredential[]> {
  const data = await orEmpty(
    sendIfAllowed({ method: "GET", path: "sys/internal/ui/credentials", isQuiet: true }),
  );
  const all = listOf(data.credentials).map((given): KeptCredential => {
    const { mount, mount_type, kind, name, changed, next_change, is_refused, renew } = objectOf(given);
    const own = CLUSTERS_OWN[textOf(kind)];
    const isOwnLogin = kindOf(textOf(kind)) === "login";
    const base = `${textOf(mount).startsWith("auth/") ? "access/" : "secrets/"}${textOf(mount)}`;
    const folder = isOwnLogin ? "config" : "static-roles";
    return {
      name:
        kind === "barrier"
          ? `${t.rotatedKey}, ${textOf(name).replace("key", "term")}`
          : textOf(mount) + (textOf(name) === textOf(kind) ? "" : textOf(name)),
      to: own ?? (textOf(mount_type) === "database" ? `${base}${folder}/${textOf(name)}` : base),
      kind: kindOf(textOf(kind)),
      renew: textOf(renew),
      changed: textOf(changed),
      next: textOf(next_change),
      isRejected: is_refused === true,
    };
  });
  return all.sort((a, b) => a.changed.localeCompare(b.changed));
}
