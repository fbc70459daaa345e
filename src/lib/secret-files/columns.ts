// Column names that identify a header row, and what each column holds.
import type { FirstColumn } from "./secret-file.ts";

export type Role = "folder" | "title" | "username" | "password" | "url" | "notes" | "totp";

/** In lowercase, as password managers and browsers name them. */
const COLUMNS: Readonly<Record<Role, readonly string[]>> = {
  folder: ["folder", "collections", "group", "grouping", "vault"],
  title: ["title", "name", "account"],
  username: ["username", "login_username", "user name", "login name"],
  password: ["password", "login_password"],
  url: ["url", "login_uri", "website", "web site"],
  notes: ["notes", "note", "notesplain", "extra", "comments"],
  totp: ["totp", "login_totp", "otpauth", "one-time password"],
};
const ROLES = new Map(
  Object.entries(COLUMNS).flatMap(([role, names]) => names.map((name) => [name, role as Role] as const)),
);

const NAME_COLUMN = /^(name|key|variable|setting|path|secret)$/;
const OTHER_COLUMN =
  /^(value|service|system|site|app|host|server|port|database|user|login|e-?mail|token|description|comment|api[ _]?key|client[ _](id|secret)|access key id|secret access key)$/;

export function normalized(column: string): string {
  return column.trim().toLowerCase();
}

export function roleOf(column: string): Role | undefined {
  return ROLES.get(normalized(column));
}

function isNameColumn(column: string): boolean {
  return NAME_COLUMN.test(normalized(column));
}

const SENSITIVE =
  /pass|pwd|secret|token|key|otp|credential|kennwort|contraseña|senha|пароль|密码|\b(pin|pw)\b|^value$/;

function isSensitiveColumn(column: string): boolean {
  return !isNameColumn(column) && SENSITIVE.test(normalized(column));
}

function isKnownColumn(column: string): boolean {
  return roleOf(column) !== undefined || isNameColumn(column) || OTHER_COLUMN.test(normalized(column));
}

/** Column names without a special meaning for the import. Common passwords such as `admin` stay out. */
const PLAIN_COLUMNS = new Set(
  `# 2fa access added address answer api application auth card category changed client code company connection contact
  created customer date db department details dev development domain endpoint env environment expiration
  expires expiry favorite field fields hint hostname id info instance ip issuer label license link location
  mfa modified no number otp owner passphrase phone pin platform prod production project provider purpose pw
  pwd qa question recovery region remarks role rotated schema scope ssh staging status tag tags team tenant
  type updated uri used vendor version webhook`.split(/\s+/),
);

/** The only cells that an undeclared header may have. Any other could be a password. */
function isUsualColumn(column: string): boolean {
  return isKnownColumn(column) || PLAIN_COLUMNS.has(normalized(column));
}

/** Such as `Password` or `Token`, but not a title such as `Passwords`. */
export function isSecretColumn(column: string): boolean {
  return isKnownColumn(column) && isSensitiveColumn(column);
}

const SECRET_LABEL =
  /(?:pass(?:wor[dt]|wd|phrase|code)|pwd|secret|token|(?:api|access|secret|private|license|product|recovery)[ _-]?key|otp|credential|kennwort|mot de passe|contraseña|senha|пароль|密码|(?:^|[ _-])(?:pass|pin|pw))(?: ?\d+)?$/;

/** Such as `db_password` or `API key`, but not `Key` or `SSH key`, which often hold names. */
export function isSecretLabel(label: string): boolean {
  return SECRET_LABEL.test(normalized(label.slice(-32)));
}

/** Such cells may contain credentials, and make poor names. */
const ADDRESS = /ur[il]s?$|connection|conn[ _]?str|webhook|dsn|endpoint/;
/** Columns that describe a secret, unlike `dev` and `prod`, which may hold values. */
const DESCRIPTIVE = /name$|title|label|\bid\b|created|expir|date|owner|vendor|provider|scope|status|type$/;
const VALUE_COLUMN = /(^|[ _])value$/;
const LABEL_COLUMN =
  /(^|[ _]|^user|^host)name$|^(title|label|variable|setting|path|service|system|site|app|application|account|host|server|database|user|login|e-?mail|environment)$/;

/**
 * What the first column holds. Names become paths and key names, which are displayed and not hashed in the
 * audit log. @returns `undefined` if the header does not tell
 */
export function firstColumnOf(header: readonly string[]): FirstColumn | undefined {
  const [first = "", ...others] = header.map(normalized);
  if (LABEL_COLUMN.test(first)) return "names";
  const hasValues = others.some((one) => VALUE_COLUMN.test(one));
  // Next to `Secret` or `Name`, a `Key` may be an API key.
  if (first === "key" || first === "secret")
    return hasValues && !others.some(isTitleColumn) ? "names" : undefined;
  if (mayHoldSecrets(first)) return hasValues && !ADDRESS.test(first) ? undefined : "values";
  if (others.some(isTitleColumn)) return "values";
  const isSecret = (one: string) => SENSITIVE.test(one) && !ADDRESS.test(one) && !DESCRIPTIVE.test(one);
  return others.some(isSecret) ? "names" : undefined;
}

export function isTitleColumn(column: string): boolean {
  return /^(name|title)$/.test(normalized(column));
}

export function mayHoldSecrets(column: string): boolean {
  return isSensitiveColumn(column) || ADDRESS.test(normalized(column));
}

/** One familiar name is not enough: a row of data may have the user name `user`. */
export function mayBeHeader(cells: readonly string[]): boolean {
  const known = cells.filter(isKnownColumn);
  const isDominant = known.length > 2 || cells.every((cell) => !/[^\p{L}\s_-]/u.test(cell));
  return known.length >= 2 && (isDominant || cells.some((cell) => roleOf(cell) === "password"));
}

/** Whether two cells can only be column names, unlike `database,app` or `user,secret`. */
function isHeaderOfPairs(name: string, value: string): boolean {
  if (normalized(value) === "secret" && !isNameColumn(name) && !isTitleColumn(name)) return false;
  const isSecretName = isSensitiveColumn(name) && !/ id$/.test(normalized(name));
  return mayBeHeader([name, value]) && !isSecretName && SENSITIVE.test(normalized(value));
}

const SETTING_NAME = /^(?:[A-Z]{1,12}\d?(?:_[A-Z]{1,15}\d?){0,9}|[a-z]{1,15}\d?(?:[_.][a-z]{1,15}\d?){1,9})$/;

/** Such as `PORT`, `DB_HOST` or `db.host`. */
export function isSettingName(cell: string): boolean {
  return SETTING_NAME.test(cell);
}

export interface Product {
  readonly name: string;
  /** Columns that together identify its exports. */
  readonly signature: readonly string[];
  /** Columns with the product's own bookkeeping, which are not imported. */
  readonly ignored: readonly string[];
  /** The column that is empty or `false` unless the item is archived. */
  readonly archived?: string;
}

const PRODUCTS: readonly Product[] = [
  {
    name: "Bitwarden",
    signature: ["login_password", "login_uri"],
    ignored: ["favorite", "type", "reprompt"],
    archived: "archiveddate",
  },
  {
    name: "KeePassXC",
    signature: ["group", "title", "last modified"],
    ignored: ["icon", "last modified", "created"],
  },
  {
    name: "1Password",
    signature: ["otpauth", "archived"],
    ignored: ["favorite", "archived"],
    archived: "archived",
  },
  { name: "1Password", signature: ["notesplain"], ignored: ["uuid", "type"] },
  { name: "LastPass", signature: ["grouping", "extra"], ignored: ["fav"] },
  {
    name: "Firefox",
    signature: ["formactionorigin"],
    ignored: ["httprealm", "formactionorigin", "guid", "timecreated", "timelastused", "timepasswordchanged"],
  },
  {
    name: "Proton Pass",
    signature: ["vault", "createtime", "modifytime"],
    ignored: ["type", "createtime", "modifytime"],
  },
];

export function productOf(header: readonly string[]): Product | undefined {
  const names = header.map(normalized);
  return PRODUCTS.find(({ signature }) => signature.every((column) => names.includes(column)));
}

/** Whether the row can only be column names. They become key names, which audit logs do not hash. */
export function isCertainHeader(row: readonly string[]): boolean {
  const cells = row.filter((cell) => cell.trim() !== "");
  const [name = "", value = ""] = cells;
  if (cells.length <= 2) return isHeaderOfPairs(name, value);
  return productOf(cells) !== undefined || cells.every(isUsualColumn);
}
