export interface SecretFile {
  /** The display name of the source format. */
  readonly format: string;
  readonly secrets: readonly FoundSecret[];
  readonly leftOut: readonly LeftOut[];
  /** Lines that are imported, but may not mean what their author intended. */
  readonly warnings?: readonly Warning[];
  /** Paths of secrets whose custom fields were split at line breaks, although they may be one value. */
  readonly splitPaths: readonly string[];
  /** Paths of secrets that are archived in the password manager, and may be outdated. */
  readonly archivedPaths: readonly string[];
}

export interface FoundSecret {
  /** Folders and name, with slashes between them. No two secrets of a file have the same. */
  readonly path: string;
  readonly data: Readonly<Record<string, unknown>>;
}

export const WARNINGS = {
  comment: "the text from # on is a comment; if it is part of the value, quote the value",
  anchor: "the word after & is an unused YAML anchor; if it is part of the value, quote the value",
  disputed: "YAML parsers disagree on the whitespace in this value",
  backslash: "backslashes are kept as written",
  shell: "the value is read as dotenv libraries do, although a shell would read it differently",
  whitespace: "whitespace around the value is removed",
  escape: "a backslash is an escape, as in Java; to keep it, write two",
  literal: "quotes, # and trailing spaces are part of the value, as in Java",
  separator: "without = or :, the first word is the key, as in Java",
  repeated: "a key is repeated; the last value is used",
  padding: "spaces after delimiters are removed in all rows",
} as const;

export interface Warning {
  readonly line: number;
  readonly about: keyof typeof WARNINGS;
}

export function warningsAt(lines: Partial<Record<Warning["about"], readonly number[]>>): Warning[] {
  return Object.entries(lines).flatMap(([about, all]) => all.map((line) => ({ line, about }) as Warning));
}

export interface LeftOut {
  readonly name: string;
  readonly why:
    | "deleted"
    | "attachment"
    | "empty"
    | "no name and value"
    | "set again later"
    | "not supported";
}

export type Fault =
  | "no text"
  | "not valid"
  | "unknown"
  | "nothing in it"
  | "spreadsheet"
  | "KeePass database"
  | "encrypted for one account"
  | "encrypted with Argon2"
  | "encrypted with SOPS"
  | "needs a password"
  | "wrong password"
  | "needs HTTPS"
  | "exceeds a limit"
  | "needs quotes"
  | "duplicate key"
  | "has sections"
  | "list"
  | "ambiguous";

export const TEXT_FORMATS = ["env", "json", "yaml", "csv", "xml", "properties"] as const;
export type TextFormat = (typeof TEXT_FORMATS)[number];

/** Settings are not passwords, so some syntax that is rejected in secrets is accepted in them. */
export type Content = "secrets" | "settings";

export const FIRST_COLUMNS = ["names", "values"] as const;
export type FirstColumn = (typeof FIRST_COLUMNS)[number];

/** Apart from the password, these are detected unless given. */
export interface ReadOptions {
  /** Of an encrypted file. */
  readonly password?: string | undefined;
  readonly format?: TextFormat | undefined;
  readonly delimiter?: string | undefined;
  /** Whether the first row of a table names its columns. */
  readonly header?: boolean | undefined;
  /** Whether the first column of a table names the rows, or must not be displayed. */
  readonly firstColumn?: FirstColumn | undefined;
  /** Whether rows with missing cells are separate rows, and not the rest of an unquoted value. */
  readonly shortRows?: boolean | undefined;
  /** Whether a `.env` file has the escapes that python-dotenv and godotenv write, and that shells keep. */
  readonly escapes?: boolean | undefined;
}

/** Never quotes the content, which is secret. */
export class UnreadableFile extends Error {
  readonly fault: Fault;
  /** Such as "line 3", or the limit that is exceeded; empty if unknown. */
  readonly place: string;

  constructor(fault: Fault, place = "") {
    super(place === "" ? fault : `${fault}: ${place}`);
    this.name = "UnreadableFile";
    this.fault = fault;
    this.place = place;
  }
}

/** The file can be read in several ways, and an option must decide. */
export class AmbiguousFile extends UnreadableFile {
  readonly option: "format" | "delimiter" | "header" | "firstColumn" | "shortRows" | "escapes";
  readonly choices: readonly (string | boolean)[];

  constructor(option: AmbiguousFile["option"], choices: AmbiguousFile["choices"], place?: string) {
    super("ambiguous", place ?? (option === "firstColumn" ? "first column" : option));
    this.option = option;
    this.choices = choices;
  }
}
