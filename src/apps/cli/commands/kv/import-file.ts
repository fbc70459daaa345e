// `kv import`: previews and imports secrets from another product's file.
import { stat } from "node:fs/promises";
import { basename } from "node:path";
import { type FlagSet, maybeFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { type JsonObject, objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError, reasonInOneLine } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { checkFileSize, readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import {
  AmbiguousFile,
  type Fault,
  FIRST_COLUMNS,
  type ReadOptions,
  type SecretFile,
  TEXT_FORMATS,
  UnreadableFile,
  WARNINGS,
  type Warning,
} from "#lib/secret-files/secret-file.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { isConfirmed, promptPassword, requireSomebody } from "../../input/prompt.ts";
import { readFileOr } from "../../input/text.ts";
import { printTable } from "../../output/print.ts";
import { findSecret, mountFlag, type SecretPath } from "./secret-path.ts";

/** Advice for faults whose message is not enough. */
const ADVICE: Partial<Record<Fault, string>> = {
  "no text": "save the file as UTF-8",
  "KeePass database": "export its entries as XML, or from KeePassXC as CSV",
  "needs quotes":
    "put the whole value in quotes (single quotes in .env and YAML, double quotes in CSV, where a quote inside the value is doubled)",
  "duplicate key": "rename or remove one of the two",
  "has sections": "INI and TOML files are not supported; convert the file to JSON or YAML",
  list: "the top level must be an object that maps names to values",
  spreadsheet: "save it as CSV",
  unknown: "specify -file-format, such as -file-format=yaml, or export the secrets as CSV or JSON",
  "encrypted for one account": "export it again as JSON, or encrypted with a password",
  "encrypted with SOPS": "decrypt it with sops first",
  "encrypted with Argon2": "export it again as JSON without encryption",
};

const SPLIT_WARNING =
  "Warning: Bitwarden's CSV does not mark where a custom field ends, so each line became a key. Import the " +
  "JSON export instead if a custom field has several lines in these secrets";

const OVERRIDES: Partial<Record<Warning["about"], string>> = {
  backslash: "-dotenv-escapes=true decodes them",
  padding: "-delimiter keeps them",
};

const FLAG_OF_OPTION: Readonly<Record<AmbiguousFile["option"], keyof typeof flags>> = {
  delimiter: "delimiter",
  escapes: "dotenv-escapes",
  firstColumn: "first-column",
  format: "file-format",
  header: "header-row",
  shortRows: "short-rows",
};

const flags = {
  ...mountFlag,
  delimiter: textFlag('Delimiter of a CSV file, such as ";" or "tab". By default it is detected.'),
  "dotenv-escapes": maybeFlag(
    "Whether quoted .env values have the backslash escapes of python-dotenv and godotenv, which shells keep.",
  ),
  "file-format": textFlag(`Format of the file: ${TEXT_FORMATS.join(", ")}. By default it is detected.`),
  "first-column": textFlag(
    'What the first column of a CSV file holds: "names", which are displayed, or secret "values". ' +
      "By default the header decides.",
  ),
  "header-row": maybeFlag(
    "Whether the first row of a CSV file names the columns. Required unless the names are well known.",
  ),
  plan: switchFlag("Show what would be imported, without writing anything."),
  replace: switchFlag(
    "Replace secrets that already exist. Only KV version 2 keeps their previous values. By default they are skipped.",
  ),
  "short-rows": switchFlag(
    "Read CSV rows with missing cells as separate rows, not as the rest of a multiline value.",
  ),
  yes: switchFlag("Import without asking for confirmation."),
};

export const importFile = defineCommand({
  summary: "Import secrets from files and password managers",
  usage: "[options] FILE PATH",
  description:
    "Reads .env, JSON, YAML and CSV, and exports of 1Password (.1pux, CSV), Bitwarden (JSON, CSV), " +
    "KeePass (XML, CSV) and browsers (CSV). Lists the secrets and writes them under PATH after you " +
    "confirm.",
  examples: [
    ["Preview the contents of an export:", "kv import -plan passwords.csv secret/team"],
    ["Import it without confirmation:", "kv import -yes passwords.csv secret/team"],
  ],
  flags,
  output: "plain",
  isNeverWrapped: true,
  async run(call) {
    const { yes, plan, replace } = call.flags;
    if (call.shared["output-curl-string"] && !plan)
      throw new CliError("-output-curl-string would print secret values: use -plan to preview the import");
    if (call.shared["output-policy"] && !plan)
      call.warn(
        "This is the policy for the first request only. The import needs create on all secrets under PATH, update for -replace, and otherwise read in KV version 1.",
      );
    requireSomebody(call, { yes, plan });
    const file = await readGiven(call, call.argument(0), optionsOf(call.flags));
    const { secrets, leftOut, splitPaths, archivedPaths } = file;
    const target = await findSecret(call, call.argument(1), call.flags.mount);
    requireKv(target);
    const rows = secrets.map((secret) => [secret.path, Object.keys(secret.data).map(inOneLine).join(", ")]);
    printTable(call, [["Secret", "Keys"], ...rows]);
    for (const { name, why } of leftOut) call.warn(`Left out: ${name} (${why})`);
    if (splitPaths.length > 0) call.warn(`${SPLIT_WARNING}: ${splitPaths.join(", ")}`);
    if (archivedPaths.length > 0) call.warn(`Archived items are included: ${archivedPaths.join(", ")}`);
    printWarnings(call, file.warnings ?? []);
    if (plan) return 0;
    const folder = target.apiPath("data");
    if (!yes && !(await isConfirmed(call, `Import these secrets under ${folder}/?`))) return 1;
    let written = 0;
    for (const { path, data } of secrets) {
      const fault = await write(call, target, { name: path, data: data as JsonObject, replace });
      if (fault === undefined) written++;
      else call.warn(`Not written: ${path}: ${fault}`);
    }
    call.say(`Imported ${written} of ${secrets.length} secrets.`);
    return written === secrets.length ? 0 : 2;
  },
});

function printWarnings(call: Call<FlagSet>, warnings: readonly Warning[]): void {
  for (const [about, all] of Map.groupBy(warnings, (warning) => warning.about)) {
    const lines = `${all.length > 1 ? "lines" : "line"} ${all.map(({ line }) => line).join(", ")}`;
    call.warn(`Warning: ${lines}: ${[WARNINGS[about], OVERRIDES[about]].filter(Boolean).join("; ")}`);
  }
}

/** Tables escape the other control characters in the same way. */
function inOneLine(key: string): string {
  return key.replaceAll("\n", "\\u000a").replaceAll("\t", "\\u0009");
}

/** Other engines ignore fields that they do not know, so the import would succeed without storing them. */
function requireKv({ mountType, isVersioned }: SecretPath): void {
  if (!isVersioned && !/^(?:kv|generic|(?:ns_)?cubbyhole)?$/.test(mountType))
    throw new CliError(`The path is in a mount of type ${mountType}: import into a KV mount`);
}

function optionsOf(given: Call<typeof flags>["flags"]): ReadOptions {
  const { delimiter, "file-format": name, "first-column": content } = given;
  const { "header-row": header, "short-rows": shortRows, "dotenv-escapes": escapes } = given;
  const format = TEXT_FORMATS.find((one) => one === name);
  if (format !== name) throw new CliError(`-file-format must be one of: ${TEXT_FORMATS.join(", ")}`);
  const firstColumn = FIRST_COLUMNS.find((one) => one === content);
  if (firstColumn !== content)
    throw new CliError(`-first-column must be one of: ${FIRST_COLUMNS.join(", ")}`);
  if (delimiter !== undefined && !/^(tab|[^\w"\r\n] ?)$/.test(delimiter))
    throw new CliError(
      '-delimiter must be "tab" or one punctuation character, optionally followed by a space',
    );
  return {
    format,
    header,
    firstColumn,
    shortRows,
    escapes,
    delimiter: delimiter === "tab" ? "\t" : delimiter,
  };
}

function adviceOn(error: UnreadableFile): string | undefined {
  if (!(error instanceof AmbiguousFile)) return ADVICE[error.fault];
  const flag = FLAG_OF_OPTION[error.option];
  const choices = error.choices.map((one) => `-${flag}=${shellWord(one === "\t" ? "tab" : String(one))}`);
  const advice = `specify ${choices.join(" or ")}`;
  if (error.option === "escapes")
    return `a backslash may be an escape (python-dotenv, godotenv) or part of the value (shells); ${advice}. For Windows paths, use single quotes and false`;
  return error.option === "shortRows"
    ? `if this row continues a value, put the whole value in double quotes; otherwise ${advice}`
    : advice;
}

/** @throws CliError that says what to do */
async function readGiven(call: Call<FlagSet>, file: string, options: ReadOptions): Promise<SecretFile> {
  const failure = (reason: string) => new CliError(`Error opening the file: ${reason}`);
  let bytes: Uint8Array<ArrayBuffer> | undefined;
  const read = async (password?: string): Promise<SecretFile> => {
    try {
      checkFileSize((await stat(file).catch(() => undefined))?.size ?? 0);
      bytes ??= new Uint8Array(await readFileOr(file, failure));
      return await readSecretFile({ ...options, name: basename(file), bytes, password });
    } catch (error) {
      if (!(error instanceof UnreadableFile)) throw error;
      if (error.fault === "needs a password" && password === undefined) {
        const otherwise = "run the command interactively in a terminal";
        return await read(await promptPassword(call, "File password (will be hidden): ", otherwise));
      }
      const advice = adviceOn(error);
      throw new CliError(`Error reading ${file}: ${error.message}${advice ? `: ${advice}` : ""}`);
    }
  };
  return await read();
}

interface NewSecret {
  /** Relative to the target folder. */
  readonly name: string;
  readonly data: JsonObject;
  readonly replace: boolean;
}

/** @returns why it was not written. Failures that affect all secrets abort the command. */
async function write(
  call: Call<FlagSet>,
  target: SecretPath,
  secret: NewSecret,
): Promise<string | undefined> {
  const { name, data, replace } = secret;
  const path = `${target.apiPath("data")}/${name}`;
  return await call.request(`Error writing ${path}`, async (client) => {
    try {
      // Version 1 has no check-and-set, so this reads first.
      if (!target.isVersioned && !replace && (await client.read(path)) !== undefined)
        return "it already exists; -replace overwrites it permanently";
      if (!target.isVersioned) await client.write(path, data);
      else if (replace) await writeNewVersion(client, target, secret);
      else await client.write(path, { data, options: { cas: 0 } });
      return undefined;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (!replace && isCasError(error)) return THERE;
      const exists = error.status === 403 && target.isVersioned && (await mayOnlyCreate(client, path));
      return exists ? "permission denied: it probably exists, which needs update" : reasonInOneLine(error);
    }
  });
}

/** The server denies such a token's write to an existing secret before it compares versions. */
async function mayOnlyCreate(client: VaultClient, path: string): Promise<boolean> {
  const response = await client.write("sys/capabilities-self", { paths: [path] }).catch(() => undefined);
  const capabilities = textsOf(response?.data?.capabilities);
  return capabilities.includes("create") && !capabilities.includes("update");
}

/** Reads the current version only with `cas_required`, so that a write-only token works elsewhere. */
async function writeNewVersion(client: VaultClient, target: SecretPath, secret: NewSecret): Promise<void> {
  const { name, data } = secret;
  const path = `${target.apiPath("data")}/${name}`;
  try {
    await client.write(path, { data, options: {} });
  } catch (error) {
    if (!isCasError(error)) throw error;
    const version = await client.read(`${target.apiPath("metadata")}/${name}`).then(
      (metadata) => metadata?.data?.current_version,
      async () => objectOf((await client.read(path))?.data?.metadata).version,
    );
    await client.write(path, { data, options: { cas: version ?? 0 } });
  }
}

function isCasError(error: unknown): boolean {
  return error instanceof ApiError && error.errors.some((one) => one.startsWith("check-and-set"));
}

const THERE = "it already exists; -replace writes a new version";
