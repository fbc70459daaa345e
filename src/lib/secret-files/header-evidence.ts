// Tells a header from a row of plain words such as `db,root,swordfish`, whose password would become a key.
import { isKnownColumn, isSecretColumn, isSecretLabel, normalized } from "./columns.ts";

type Cells = readonly string[];

/** Words of column names that have no special meaning for the import. */
const COLUMN_WORDS = new Set(
  `# 2fa access account added address admin answer api at auth by card category changed client code company
  connection contact created customer date db department details dev development domain endpoint env
  environment expiration expires expiry favorite field fields first full hint hostname id info instance ip
  issuer label last license link location mfa modified name no number old on otp owner pass passphrase phone
  pin platform prod production project provider purpose pw pwd qa question recovery region remarks role
  rotated schema scope security ssh staging status string tag tags team tenant test type updated uri used
  vendor version webhook`.split(/\s+/),
);

/** Headings of password columns, beyond those of `isSecretLabel`. */
const SECRET_HEADING =
  /^(?:key|psk|mdp|clave|zugang|schlüssel|wachtwoord|hasło|heslo|jelszó|lösenord|passord|adgangskode|salasana|şifre|parola|口令|密碼|パスワード|비밀번호)$/;

/** In fewer rows, digits and punctuation below a plain word can be chance. */
const MIN_ROWS_WITH_SYMBOLS = 3;

/** @param cells a first row in which nothing looks like a value */
export function showsHeader(cells: Cells, below: readonly Cells[]): boolean {
  return cells.every(isFamiliar) || namesSecretColumn(cells, below) || standsOut(cells, below);
}

function isFamiliar(cell: string): boolean {
  const words = normalized(cell).split(/[\s_/().,-]+/);
  return (
    cell === "" || isKnownColumn(cell) || words.some((word) => COLUMN_WORDS.has(word) || isKnownColumn(word))
  );
}

function namesSecretColumn(cells: Cells, below: readonly Cells[]): boolean {
  return cells.some((cell, at) => {
    if (!isSecretLabel(cell) && !SECRET_HEADING.test(normalized(cell))) return false;
    // `top-secret` and `mypassword` are passwords.
    if (/^(?:[a-z]+|(?:[Tt]op|[Mm]y|[Ss]uper)[-_ ]?)(?:secret|password)$/.test(cell)) return false;
    // In `api_key,bob,swordfish`, the label names the row.
    if (at === 0 && /[\s_-]/.test(cell)) return cells.slice(1).every(isFamiliar);
    // In `db,password,swordfish`, the label belongs to the next cell.
    const mayLabelNext = at > 0 && isSecretColumn(cell) && !isFamiliar(cells[at + 1] ?? "");
    return !mayLabelNext || cells.every(isCapitalized) || below.some((row) => /\P{Ll}/u.test(row[at] ?? ""));
  });
}

/** Whether the row has one style that two columns lack. One column proves nothing, since passwords vary. */
function standsOut(cells: Cells, below: readonly Cells[]): boolean {
  if (!cells.every(isCapitalized) && cells.some((cell) => /^\p{Lu}/u.test(cell))) return false;
  const differing = cells.filter((cell, at) => {
    const column = below.flatMap((row) => row[at]?.trim() || []);
    const words = cell.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, " ");
    const isEnough = column.length >= MIN_ROWS_WITH_SYMBOLS || isFamiliar(words);
    if (!isEnough && column.every((other) => styleOf(other) === "symbols")) return false;
    return column.length > 0 && column.every((other) => styleOf(other) !== styleOf(cell));
  });
  return differing.length > 1;
}

function isCapitalized(cell: string): boolean {
  return !/^\p{Ll}/u.test(cell);
}

function styleOf(cell: string): "symbols" | "capitalized" | "lowercase" | "caseless" {
  if (/[^\p{L}\p{M} ]/u.test(cell)) return "symbols";
  if (/^\p{Lu}/u.test(cell)) return "capitalized";
  return /^\p{Ll}/u.test(cell) ? "lowercase" : "caseless";
}
