// Reads CSV: exports of password managers and browsers by their columns, other tables by their first column.
import { containsText } from "#lib/base/text-search.ts";
import {
  firstColumnOf,
  isSecretLabel,
  isSettingName,
  isTitleColumn,
  mayHoldSecrets,
  normalized,
  productOf,
  type Role,
  roleOf,
} from "./columns.ts";
import type { Row } from "./csv.ts";
import { FoundItems, mayHoldCredential, valuesByName } from "./found-items.ts";
import { LIMITS } from "./limits.ts";
import {
  AmbiguousFile,
  FIRST_COLUMNS,
  type FirstColumn,
  type ReadOptions,
  type SecretFile,
  UnreadableFile,
} from "./secret-file.ts";
import { parseTable, type Table } from "./table-layout.ts";

type Pair = readonly [name: string, value: string];

/** KeePassXC's CSV marks deleted entries only by the localized name of their group. */
const RECYCLE_BIN =
  /^[^/]*\/(Recycle Bin|Papierkorb|Corbeille|Papelera(?: de reciclaje)?|Cestino|Lixeira|Reciclagem|Prullenbak|Kosz|Koš|Kôš|Papperskorg|Papirkurv|Roskakori|Lomtár|Coș de gunoi|Geri Dönüşüm Kutusu|Корзина|Смітник|Кошик|휴지통|ごみ箱|ゴミ箱|回收站|回收桶)(\/|$)/i;

/** Bounds the work of the patterns. */
const MAX_JUDGED_LENGTH = 200;

/** The first line of a PEM block, or a full line of wrapped base64. */
const CONTINUED = /(?:-----BEGIN [^-]{1,40}-----|[\w+/-]{40})$/;

/** @param title names the secret if the table does not */
export function readTable(text: string, title: string, options: ReadOptions): SecretFile {
  const table = tableOf(text, options);
  const { header = [], width } = table;
  const roles = header.map(roleOf);
  const hasLogins = roles.includes("password") && (roles.includes("title") || roles.includes("url"));
  const product = hasLogins ? productOf(header) : undefined;
  const found = new FoundItems(product?.name ?? "CSV");
  for (const { line } of table.preamble) found.leaveOut(`line ${line}`, "no name and value");
  const firstColumn = options.firstColumn ?? inferredFirstColumn(table);
  // The columns of a known export are not ambiguous, and only its reader skips deleted entries.
  if (hasLogins && (options.firstColumn === undefined || product)) addLogins(found, table);
  else if (firstColumn === undefined) throw new AmbiguousFile("firstColumn", FIRST_COLUMNS);
  else if (firstColumn === "values") addRecords(found, table, title);
  else if (width === 2) addPairs(found, table, title);
  else addNamedRows(found, table);
  return { ...found.file, warnings: table.warnings };
}

/** Leaves out comments and single cells, which may be part of a value and so must not be displayed. */
function tableOf(text: string, options: ReadOptions): Table {
  const table = parseTable(text, options);
  const isComment = ({ cells }: Row): boolean => cells.length < table.width && /^#+ /.test(cells[0] ?? "");
  const uncommented = table.rows.filter((row) => !isComment(row));
  rejectContinuations(uncommented, table.width, options);
  const isData = (row: Row): boolean => row.cells.length > 1 && !isComment(row);
  const preamble = [...table.preamble, ...table.rows.filter((row) => !isData(row))];
  return { ...table, preamble, rows: table.rows.filter(isData) };
}

/** A short row may be the rest of an unquoted multiline value, which would be stored incomplete. */
function rejectContinuations(rows: readonly Row[], width: number, { shortRows }: ReadOptions): void {
  for (const [at, { line, cells, isQuoted }] of rows.entries()) {
    const previous = rows[at - 1]?.cells;
    if (!previous || isQuoted) continue;
    if (cells.length === 1 && CONTINUED.test(previous.at(-1)?.trimEnd().slice(-80) ?? ""))
      throw new UnreadableFile("needs quotes", `line ${line}`);
    // Exports may omit empty cells at the end of a row, but not half of them.
    const mayContinue = previous.length + cells.length - 1 <= width || cells.length * 2 <= width;
    if (mayContinue && !shortRows) throw new AmbiguousFile("shortRows", [true], `line ${line}`);
  }
}

function inferredFirstColumn({ header, rows }: Table): FirstColumn | undefined {
  const inferred = header ? (firstColumnOf(header) ?? firstColumnByCells(header, rows)) : "names";
  const mayBeSecret = ({ cells: [first = ""] }: Row): boolean =>
    mayHoldCredential(first) || (!header && looksRandom(first));
  return inferred === "names" && rows.some(mayBeSecret) ? undefined : inferred;
}

/** Below a heading such as `Key`, only cells such as `DB_HOST` or `db.host` are clearly names. */
function firstColumnByCells(
  [heading = ""]: readonly string[],
  rows: readonly Row[],
): FirstColumn | undefined {
  const mayBeSecret = mayHoldSecrets(heading) || /^(?:key|secret|code)$/.test(normalized(heading));
  const isName = ({ cells: [first = ""] }: Row): boolean =>
    mayBeSecret ? isSettingName(first) : !looksLikeValue(first.replaceAll("-", " "));
  return rows.every(isName) ? "names" : undefined;
}

/** Such as a URL, an email address, `S3cr3t!`, `correct-horse-battery` or `kqPzWmxTr`. */
function looksLikeValue(cell: string): boolean {
  const text = cell.slice(0, MAX_JUDGED_LENGTH);
  if (/:\/\/|\w[@!$%^=~]|^\p{Ll}+(?:-\p{Ll}+){2,}$/u.test(text)) return true;
  // Unlike `S3Bucket` or `ApiKeyId`.
  const isRandom = (word: string) =>
    /\d(?!\p{Lu}\p{Ll}{3,}$)\p{L}|(?:\p{Lu}\p{Ll}{1,2}){3}/u.test(word.replace(/Key|Url|Id$/g, " "));
  return text.split(/[\s_./()-]/).some((word) => word.length > 6 && isRandom(word));
}

/** Unlike a name such as `AWS_S3_SECRET_ACCESS_KEY`, a key has several digits in one long word. */
function looksRandom(text: string): boolean {
  return text.split(/[\W_]+/).some((word) => word.length >= 20 && word.replace(/\D+/g, "").length >= 3);
}

function addLogins(found: FoundItems, { header = [], rows }: Table): void {
  const product = productOf(header);
  const roles = header.map(roleOf);
  // Only one column has each role. Others keep their own names.
  const columnOf = new Map<Role | undefined, number>();
  for (const [at, role] of roles.entries()) {
    const isBetterTitle =
      role === "title" && normalized(header[columnOf.get(role) ?? at] ?? "") === "account";
    if (!columnOf.has(role) || isBetterTitle) columnOf.set(role, at);
  }
  const names = header.map(normalized);
  const customAt = product?.name === "Bitwarden" ? names.indexOf("fields") : -1;
  const pairsOf = (value: string, at: number): readonly Pair[] => {
    const role = columnOf.get(roles[at]) === at ? roles[at] : undefined;
    if (role === "folder" || role === "title" || product?.ignored.includes(names[at] ?? "")) return [];
    if (at === customAt) return [];
    return [[role ?? header[at] ?? "", value]];
  };
  const isKeePass = product?.name === "KeePassXC";
  const archivedAt = product?.archived === undefined ? -1 : names.indexOf(product.archived);
  for (const { cells } of rows) {
    const [title = "", group = ""] = (["title", "folder"] as const).map(
      (role) => cells[columnOf.get(role) ?? -1],
    );
    // All of KeePassXC's groups are in one that has the name of the database.
    const folder = isKeePass ? group.replace(/^[^/]*\/?/, "") : group;
    const custom = customFields(cells[customAt] ?? "");
    // Custom fields come last, so that they cannot take the name of a standard column.
    const values = [...cells.flatMap(pairsOf), ...custom];
    const isDeleted = isKeePass && RECYCLE_BIN.test(group);
    const isArchived = !/^(?:false)?$/i.test(cells[archivedAt] ?? "");
    found.add({ folder, title, values, isDeleted, isArchived, isSplit: custom.length > 1 });
  }
}

/**
 * Bitwarden writes custom fields as unescaped "name: value" lines, so such a line may also continue a value.
 * In doubt the cell stays whole, because names are displayed and must not reveal a secret.
 */
function customFields(text: string): readonly Pair[] {
  const fields = text.split(/\n(?=[^\n:]+: )/);
  const followsMultiline = fields.slice(0, -1).some((field) => field.includes("\n"));
  const isUnclear = (field: string): boolean => /^\s|\n[^\n]*: /.test(field);
  if (followsMultiline || fields.some(isUnclear)) return [["fields", text]];
  return fields.map((line) => {
    const [, name = "fields", value = line] = /^([^:\n]*): ([\s\S]*)$/.exec(line) ?? [];
    return [name, value];
  });
}

/** Each row is a name with its value. */
function addPairs(found: FoundItems, { rows }: Table, title: string): void {
  const pairs = rows.map(({ cells: [name = "", value = ""] }): Pair => [name, value]);
  if (pairs.length > 0) found.addSecret(title, valuesByName(pairs));
}

/** The first column cannot name the secrets, as in the access key file of AWS. A later one may. */
function addRecords(found: FoundItems, { header = [], rows }: Table, title: string): void {
  const nameAt = header.findIndex((column, at) => at > 0 && isTitleColumn(column));
  const isKey = /(?:key|secret|value)$/.test(normalized(header[0] ?? ""));
  for (const { cells } of rows) {
    const values = cells.map((value, at): Pair => [header[at] ?? `column ${at + 1}`, value]);
    found.add({
      folder: "",
      title: cells[nameAt] || title,
      values,
      concealed: isKey ? [cells[0]] : [],
    });
  }
}

/** The first column names the secrets. */
function addNamedRows(found: FoundItems, { header, rows }: Table): void {
  for (const { cells } of rows) {
    const [path = "", ...values] = cells;
    const pairs = values.map((value, index): Pair => [header?.[index + 1] ?? `column ${index + 2}`, value]);
    // The slashes of a URL or of a password do not separate folders.
    const [beforeUrl = ""] = path.split("://", 1);
    const hasPassword = pairs.some(
      ([label, value]) =>
        isSecretLabel(label) && value.includes("/") && containsText(path.slice(0, LIMITS.path.max), value),
    );
    const at = hasPassword ? 0 : beforeUrl.lastIndexOf("/") + 1;
    found.add({ folder: path.slice(0, at), title: path.slice(at), values: pairs });
  }
}
