// Parses one `path "…" { … }` block.
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import type { HclItem, HclObject, HclValue } from "#lib/base/hcl/ast.ts";
import { toList, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import { bitOfWord, bitsOfLegacyWord, type CapabilitySet, DENY, NOTHING, unite } from "../capability-set.ts";
import { parseControlGroup } from "./parse-control-group.ts";
import { parseListRule } from "./parse-list-rule.ts";
import { parsePathPattern } from "./path-pattern.ts";
import { quoted, rejecting, rejectPolicy } from "./reject-policy.ts";
import type { Constraints, ParameterValue, ParameterValues, Rule } from "./rule.ts";

export function parseRule(block: HclBlock): Rule {
  const path = block.labels[0] ?? "";
  const subject = `path ${quoted(path)}`;
  const read = parsePathPattern(path);
  if ("fault" in read) throw rejectPolicy(`${subject}: ${read.fault}`, block.position.line);
  const reader = new HclReader(block.object);
  const { capabilities, eventTypes } = readCapabilities(reader, subject);
  let constraints: Constraints | undefined;
  // Most rules have nothing but capabilities.
  if (reader.unread().length > 0) {
    constraints = parseConstraints(reader, subject, capabilities);
    rejecting(`${subject}: comment`, () => reader.text("comment"));
    rejectUnknownKeys(reader, subject);
  }
  return {
    line: block.position.line,
    pattern: read.pattern,
    capabilities,
    constraints: capabilities === DENY ? undefined : constraints,
    ...(eventTypes.length > 0 && { eventTypes }),
  };
}

interface ReadCapabilities {
  readonly capabilities: CapabilitySet;
  readonly eventTypes: readonly string[];
}

function readCapabilities(reader: HclReader, subject: string): ReadCapabilities {
  const { line } = reader.positionOf("capabilities");
  let bits = readLegacyWord(reader, subject);
  const words = rejecting(`${subject}: capabilities`, () => reader.texts("capabilities")) ?? [];
  for (const word of words) {
    const bit = bitOfWord(word);
    if (bit === undefined) throw rejectPolicy(`${subject}: invalid capability ${quoted(word)}`, line);
    bits = unite(bits, bit);
  }
  const eventTypes =
    rejecting(`${subject}: subscribe_event_types`, () => reader.texts("subscribe_event_types")) ?? [];
  return { capabilities: bits, eventTypes };
}

function readLegacyWord(reader: HclReader, subject: string): CapabilitySet {
  const word = rejecting(`${subject}: policy`, () => reader.text("policy"));
  if (word === undefined || word === "") return NOTHING;
  const bits = bitsOfLegacyWord(word);
  if (bits !== undefined) return bits;
  throw rejectPolicy(`${subject}: invalid policy ${quoted(word)}`, reader.positionOf("policy").line);
}

function rejectUnknownKeys(reader: HclReader, subject: string): void {
  const [unknown] = reader.unread();
  if (!unknown) return;
  const { name, position } = unknown.keys[0];
  // To ignore this key of Vault Enterprise would weaken the rule.
  const why =
    name === "mfa_methods"
      ? " (Coffer does not support per-path MFA: remove this key only if the path may be accessible without it)"
      : "";
  throw rejectPolicy(`${subject}: invalid key ${quoted(name)}${why}`, position.line);
}

/** @param subject identifies the rule in error messages. @throws VaultError invalid_request */
function parseConstraints(
  reader: HclReader,
  subject: string,
  granted: CapabilitySet,
): Constraints | undefined {
  const of = (key: string): string => `${subject}: ${key}`;
  const parameters = (key: string): ParameterValues =>
    rejecting(of(key), () => readParameters(reader, key, of(key)));
  const required = rejecting(of("required_parameters"), () => reader.texts("required_parameters")) ?? [];
  const list = parseListRule(reader, subject);
  const factors = parseControlGroup(reader, subject, granted);
  const constraints: Constraints = {
    ...(list && { list }),
    ...(factors.length > 0 && { factors }),
    allowed: parameters("allowed_parameters"),
    denied: parameters("denied_parameters"),
    required: new Set(required.map((name) => name.toLowerCase())),
    minWrappingTtlSeconds: readTtl(reader, "min_wrapping_ttl", of("min_wrapping_ttl")),
    maxWrappingTtlSeconds: readTtl(reader, "max_wrapping_ttl", of("max_wrapping_ttl")),
  };
  rejectCrossedTtls(reader, constraints, subject);
  return isEmpty(constraints) ? undefined : constraints;
}

function isEmpty({ allowed, denied, required, list, factors, ...ttls }: Constraints): boolean {
  if (list || factors) return false;
  return (
    allowed.size + denied.size + required.size + ttls.minWrappingTtlSeconds + ttls.maxWrappingTtlSeconds === 0
  );
}

function readParameters(reader: HclReader, key: string, subject: string): ParameterValues {
  const values = new Map<string, readonly ParameterValue[]>();
  for (const { object } of reader.blocks(key)) {
    for (const item of object.items) {
      const name = item.keys[0].name.toLowerCase();
      const position = item.keys[0].position;
      if (values.has(name))
        throw rejectPolicy(`${subject}: parameter ${quoted(name)} is given twice`, position.line);
      values.set(name, readValues(item, `${subject}: parameter ${quoted(name)}`));
    }
  }
  return values;
}

function readValues(item: HclItem, subject: string): ParameterValue[] {
  return rejecting(subject, () => {
    if (item.keys.length > 1) throw unfit(item.value, "must be a list");
    return toList(item.value).values.map(plainValue);
  });
}

/** @throws HclError of kind `value` */
export function plainValue(value: HclValue): ParameterValue {
  switch (value.kind) {
    case "string":
    case "boolean":
      return value.value;
    case "number":
      // JavaScript would round such a number, and it could then equal a different one.
      if (Number.isInteger(value.value) && !Number.isSafeInteger(value.value))
        throw unfit(value, "is out of range");
      return value.value;
    case "list":
      return value.values.map(plainValue);
    case "object":
      return plainObject(value);
    case "null":
      throw unfit(value, "cannot be null");
  }
}

function plainObject(object: HclObject): ParameterValue {
  const members: Record<string, ParameterValue> = Object.create(null);
  for (const item of object.items) {
    const { name } = item.keys[0];
    if (item.keys.length > 1 || name in members)
      throw unfit(item.value, "must be given once, without labels");
    members[name] = plainValue(item.value);
  }
  return members;
}

/** In seconds with a fraction, since rounding 500 ms to 0 would remove the limit. 0: none. */
function readTtl(reader: HclReader, key: string, subject: string): number {
  const value = reader.value(key);
  if (value === undefined) return 0;
  return rejecting(subject, () => {
    if (value.kind !== "string" && value.kind !== "number") throw unfit(value, "must be a duration");
    const milliseconds = parseDurationMs(value.value);
    if (typeof milliseconds === "string") throw unfit(value, describeDurationFault(milliseconds));
    return milliseconds / 1000;
  });
}

function rejectCrossedTtls(reader: HclReader, constraints: Constraints, subject: string): void {
  const { minWrappingTtlSeconds: min, maxWrappingTtlSeconds: max } = constraints;
  if (max === 0 || min <= max) return;
  const { line } = reader.positionOf("max_wrapping_ttl");
  throw rejectPolicy(`${subject}: max_wrapping_ttl cannot be less than min_wrapping_ttl`, line);
}
