// LDIF parser (RFC 2849).
import { decodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { DirectoryChange, DirectoryStep } from "#sdk/logical/egress.ts";

/** Invalid or unsupported LDIF. The message has a line number and no value. */
export class LdifError extends Error {}

interface Line {
  readonly at: number;
  readonly name: string;
  readonly value: Uint8Array;
}

export function parseLdif(text: string): DirectoryChange[] {
  const records = recordsIn(text).map(changeIn);
  if (records.length === 0) throw new LdifError("there is no entry");
  return records;
}

/** Splits the input into records at empty lines. */
function recordsIn(text: string): (Line | Separator)[][] {
  const records: (Line | Separator)[][] = [[]];
  for (const { at, line } of unfolded(text)) {
    const record = records.at(-1);
    if (line.trim() === "") records.push([]);
    else if (line.startsWith("#") || /^version:/i.test(line)) continue;
    else record?.push(line.trim() === "-" ? { at, name: "-" } : lineOf(at, line));
  }
  return records.filter((record) => record.length > 0);
}

interface Separator {
  readonly at: number;
  readonly name: "-";
  readonly value?: undefined;
}

/** A line that starts with a space continues the previous one. */
function unfolded(text: string): { at: number; line: string }[] {
  const lines: { at: number; line: string }[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const last = lines.at(-1);
    if (line.startsWith(" ") && last && last.line !== "") last.line += line.slice(1);
    else lines.push({ at: index + 1, line: line.replace(/^ +/, "") });
  }
  return lines;
}

function lineOf(at: number, line: string): Line {
  const [, name, sign = "", rest = ""] = /^([\w.;-]+):([:<]?)[ ]*(.*)$/s.exec(line) ?? [];
  if (name === undefined) throw new LdifError(`line ${at}: expected "name: value"`);
  if (sign === "<") throw new LdifError(`line ${at}: URL values are not supported`);
  const value = sign === ":" ? decodeBase64(rest.trim()) : utf8(rest);
  if (!value) throw new LdifError(`line ${at}: expected base64 after "::"`);
  return { at, name, value };
}

function changeIn(record: readonly (Line | Separator)[]): DirectoryChange {
  const [first, ...others] = record;
  const rest = withoutControls(others);
  if (first?.name.toLowerCase() !== "dn" || !first.value)
    throw new LdifError(`line ${first?.at}: missing 'dn:'`);
  const name = textOf(first.at, first.value);
  const [second] = rest;
  const isTyped = second?.name.toLowerCase() === "changetype" && second.value !== undefined;
  const kind = isTyped ? textOf(second.at, second.value).toLowerCase() : "add";
  const lines = isTyped ? rest.slice(1) : rest;
  if (kind === "delete") {
    // Its author may have meant to delete only this value.
    const extra = lines.find(({ value }) => value);
    if (extra) throw new LdifError(`line ${extra.at}: expected an empty line after "changetype: delete"`);
    return { kind, name };
  }
  if (kind === "add") return { kind, name, attributes: attributesIn(lines) };
  if (kind === "modify") return { kind, name, steps: stepsIn(lines) };
  throw new LdifError(`line ${second?.at}: expected the changetype add, modify or delete`);
}

/** Controls precede the change type. Vault does not send them either. */
function withoutControls(lines: readonly (Line | Separator)[]): readonly (Line | Separator)[] {
  const at = lines.findIndex(({ name }) => name.toLowerCase() !== "control");
  return lines[at]?.name.toLowerCase() === "changetype" ? lines.slice(at) : lines;
}

/** Decodes a value that is a name. */
function textOf(at: number, value: Uint8Array): string {
  try {
    return utf8Text(value).trim();
  } catch {
    throw new LdifError(`line ${at}: expected text in UTF-8`);
  }
}

function attributesIn(lines: readonly (Line | Separator)[]): Map<string, Uint8Array[]> {
  const attributes = new Map<string, Uint8Array[]>();
  for (const { at, name, value } of lines) {
    if (!value) throw new LdifError(`line ${at}: expected "name: value"`);
    const known = attributes.keys().find((one) => one.toLowerCase() === name.toLowerCase()) ?? name;
    attributes.getOrInsertComputed(known, () => []).push(value);
  }
  return attributes;
}

const OPERATIONS: readonly string[] = ["add", "delete", "replace"];

/** Each step is `add: member`, its values, and a line with a hyphen, which the last one may lack. */
function stepsIn(lines: readonly (Line | Separator)[]): DirectoryStep[] {
  const steps: (DirectoryStep & { values: Uint8Array[] })[] = [];
  let isOpen = false;
  for (const { at, name, value } of lines) {
    const step = steps.at(-1);
    if (!value) isOpen = false;
    else if (isOpen && step) {
      if (name.toLowerCase() !== step.attribute.toLowerCase())
        throw new LdifError(`line ${at}: expected a value of ${step.attribute}, or a line with "-"`);
      step.values.push(value);
    } else {
      const operation = name.toLowerCase() as DirectoryStep["operation"];
      if (!OPERATIONS.includes(operation)) throw new LdifError(`line ${at}: expected add, delete or replace`);
      steps.push({ operation, attribute: textOf(at, value), values: [] });
      isOpen = true;
    }
  }
  return steps;
}
