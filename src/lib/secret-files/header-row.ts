// The first row of a table is its header unless it clearly is data. The import stops if the row has signs of
// both, or of neither. Secrecy does not depend on this verdict: see `SecretFile.hiddenKeys`.
import {
  COLUMN_TITLE,
  isHeaderOfPairs,
  isKnownColumn,
  isNameColumn,
  isPair,
  isSecretLabel,
  isUsualColumn,
  isVariableName,
  mayHoldSecrets,
  productOf,
} from "./columns.ts";
import { AmbiguousFile } from "./secret-file.ts";

type Cells = readonly string[];

/** Bounds the work of the patterns. */
const MAX_JUDGED_LENGTH = 200;
/** No row of data has as many labels. */
const MANY_LABELS = 5;
/** No secret has such a name. */
const FIRST_HEADING = /^(?:name|title|variable|setting|path)$/i;
/** Headings of password columns, beyond those of `isSecretLabel`. */
const SECRET_HEADING =
  /^(?:key|psk|mdp|clave|zugang|schlüssel|wachtwoord|hasło|heslo|jelszó|lösenord|passord|adgangskode|salasana|şifre|parola|口令|密碼|パスワード|비밀번호)$/i;

/** @param below the following rows. @throws AmbiguousFile */
export function hasHeader(row: Cells, below: readonly Cells[]): boolean {
  const cells = row
    .slice(0, Math.max(2, row.findLastIndex((cell) => cell !== "") + 1))
    .map((cell) => cell.trim().slice(0, MAX_JUDGED_LENGTH));
  const verdict = cells.length === 2 ? isNarrowHeader(cells, below) : isWideHeader(cells, below);
  if (verdict === undefined) throw new AmbiguousFile("header", [true, false]);
  return verdict;
}

/** Such as a URL, an email address, `S3cr3t!`, `correct-horse-battery` or `kqPzWmxTr`. */
export function looksLikeValue(cell: string): boolean {
  const text = cell.slice(0, MAX_JUDGED_LENGTH);
  if (/:\/\/|\w[@!$%^=~]|^\p{Ll}+(?:-\p{Ll}+){2,}$/u.test(text)) return true;
  // Unlike `S3Bucket` or `ApiKeyId`.
  const isRandom = (word: string) =>
    /\d(?!\p{Lu}\p{Ll}{3,}$)\p{L}|(?:\p{Lu}\p{Ll}{1,2}){3}/u.test(word.replace(/Key|Url|Id$/g, " "));
  return text.split(/[\s_./()-]/).some((word) => word.length > 6 && isRandom(word));
}

function isLabel(cell: string): boolean {
  return isKnownColumn(cell) || (isSecretLabel(cell) && !/\S\d+$/.test(cell));
}

function isWideHeader(cells: Cells, below: readonly Cells[]): boolean | undefined {
  const labels = cells.filter(isLabel).length;
  if (productOf(cells) || labels >= MANY_LABELS) return true;
  if (labelsNextCell(cells, below)) return undefined;
  const [first = ""] = cells;
  const hasValue = cells.some((cell) => !isKnownColumn(cell) && looksLikeValue(cell));
  if (!hasValue && (FIRST_HEADING.test(first) || labels > 3)) return true;
  const hasSecretLabel = cells.some((cell) => isLabel(cell) && isSecretLabel(cell));
  const repeatsBelow = cells.some((cell, at) => cell !== "" && below.some((row) => row[at] === cell));
  const isData = hasValue || hasNumberedWord(cells) || (labels < 2 && (repeatsBelow || below.length === 0));
  if (!isData) return showsHeader(cells, below) || undefined;
  return hasSecretLabel || labels > 2 || looksLikeValue(first) ? undefined : false;
}

function showsHeader(cells: Cells, below: readonly Cells[]): boolean {
  const isFamiliar = (cell: string) => cell === "" || cell.split(/[\s_/().,-]+/).some(isUsualColumn);
  if (cells.every(isFamiliar) || cells.some((cell) => SECRET_HEADING.test(cell))) return true;
  const isCapitalized = !cells.some((cell) => /^\p{Ll}/u.test(cell));
  // In `db,password,swordfish`, the label may belong to the next cell instead of its column.
  const labelsColumn = (cell: string, at: number) =>
    isCapitalized ||
    !isKnownColumn(cell) ||
    isFamiliar(cells[at + 1] ?? "") ||
    below.some((row) => /\P{Ll}/u.test(row[at] ?? ""));
  if (cells.some((cell, at) => isSecretLabel(cell) && labelsColumn(cell, at))) return true;
  const differing = cells.filter((cell, at) => {
    const column = below.flatMap((row) => row[at]?.trim() || []);
    return column.length > 0 && column.every((other) => styleOf(other) !== styleOf(cell));
  });
  // One column or row can differ by chance.
  return differing.length > 1 && (isCapitalized || below.length > 1);
}

function styleOf(cell: string): number {
  return [/[^\p{L}\p{M} ]/u, /^\p{Lu}/u, /^\p{Ll}/u].findIndex((style) => style.test(cell));
}

/** Such as `hunter2` or `5432`, but not `S3`, `Account 2`, or `Phone1` next to `Phone2`. */
function hasNumberedWord(cells: Cells): boolean {
  const stems = Map.groupBy(new Set(cells), (cell) => cell.replace(/(?<=\D)\d$/, ""));
  return [...stems.values()].some(
    ([cell = "", other]) => other === undefined && /^\S*(?:\d\d|[^\s_]{4}\d)\S*$/.test(cell),
  );
}

/** In rows such as `redis,password,…` and `redis,port,…`, a column labels the next one. */
function labelsNextCell(cells: Cells, below: readonly Cells[]): boolean {
  return cells.slice(0, -1).some((_, at) => {
    const column = [cells, ...below].map((row) => row[at] ?? "");
    const isNextKnown = isKnownColumn(cells[at + 1] ?? "");
    return at > 0 && below.length > 0 && !isNextKnown && column.every(isLabel) && column.some(isSecretLabel);
  });
}

/** Two columns are usually names and values, often without a header. */
function isNarrowHeader([name = "", value = ""]: Cells, below: readonly Cells[]): boolean | undefined {
  if (isHeaderOfPairs(name, value)) return true;
  const names = below.map(([first = ""]) => first.slice(0, MAX_JUDGED_LENGTH));
  if (isPair(name, value, names) || [name, ...names].every(isVariableName)) return false;
  // Either reading could display a secret.
  if (mayHoldSecrets(name) || isVariableName(value) || /[:|]/.test(name) || !COLUMN_TITLE.test(value))
    return undefined;
  const areCapitalized = [name, value].every((cell) => /^\P{Ll}/u.test(cell));
  return isNameColumn(name) || areCapitalized || (isSecretLabel(value) && value !== "secret");
}
