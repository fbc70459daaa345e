// Parses the `control_group` block of a rule.
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import { unfit } from "#lib/base/hcl/convert-hcl.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import { bitOfWord, bitsOfWords, type CapabilitySet, DENY, NOTHING } from "../capability-set.ts";
import { quoted, rejecting, rejectPolicy } from "./reject-policy.ts";

const DEFAULT_TTL_SECONDS = 24 * 3600;
const MAX_TTL_DAYS = 32;
const MAX_FACTORS = 16;
/** Of a factor's groups and approvals. */
const MAX_COUNT = 64;
const EVERY_CAPABILITY: CapabilitySet = ~DENY;

/** @param granted the rule's capabilities @throws VaultError invalid_request */
export function parseControlGroup(rule: HclReader, path: string, granted: CapabilitySet): Factor[] {
  const subject = `${path}: control_group`;
  return rejecting(subject, () =>
    rule.blocks("control_group").flatMap((block) => readGroup(block, subject, granted)),
  );
}

function readGroup({ object, position }: HclBlock, subject: string, granted: CapabilitySet): Factor[] {
  const reader = new HclReader(object);
  const ttlSeconds = rejecting(`${subject}: ttl`, () => readTtl(reader));
  if (rejecting(`${subject}: self_auth_allowed`, () => reader.flag("self_auth_allowed"))) {
    const reason = "self_auth_allowed cannot be true: requesters never approve their own requests";
    throw rejectPolicy(`${subject}: ${reason}`, position.line);
  }
  const blocks = rejecting(`${subject}: factor`, () => reader.blocks("factor", 1));
  rejectUnknown(reader, subject);
  if (blocks.length === 0 || blocks.length > MAX_FACTORS)
    throw rejectPolicy(`${subject}: expected 1 to ${MAX_FACTORS} factor blocks`, position.line);
  return blocks.map((block) => ({ ...readFactor(block, subject, granted), ttlSeconds }));
}

function readTtl(reader: HclReader): number {
  const value = reader.value("ttl");
  if (value === undefined) return DEFAULT_TTL_SECONDS;
  if (value.kind !== "string" && value.kind !== "number") throw unfit(value, "must be a duration");
  const ms = parseDurationMs(value.value);
  if (typeof ms === "string") throw unfit(value, describeDurationFault(ms));
  if (ms > MAX_TTL_DAYS * 86_400_000) throw unfit(value, `must be at most ${MAX_TTL_DAYS} days`);
  return Math.ceil(ms / 1000) || DEFAULT_TTL_SECONDS;
}

function readFactor(block: HclBlock, group: string, granted: CapabilitySet): Omit<Factor, "ttlSeconds"> {
  const [name = ""] = block.labels;
  const subject = `${group}: factor ${quoted(name)}`;
  const reader = new HclReader(block.object);
  const key = "controlled_capabilities";
  const words = rejecting(`${subject}: ${key}`, () => reader.texts(key)) ?? [];
  const other = words.find((word) => ((bitOfWord(word) ?? NOTHING) & granted) === NOTHING);
  if (other !== undefined && granted !== DENY) {
    const reason = `${key}: ${quoted(other)} is not a capability of this rule`;
    throw rejectPolicy(`${subject}: ${reason}`, reader.positionOf(key).line);
  }
  const [identity, second] = rejecting(`${subject}: identity`, () => reader.blocks("identity"));
  rejectUnknown(reader, subject);
  if (!identity || second) throw rejectPolicy(`${subject}: expected one identity block`, block.position.line);
  const capabilities = words.length > 0 ? bitsOfWords(words) : EVERY_CAPABILITY;
  return { name, capabilities, ...readIdentity(identity, `${subject}: identity`) };
}

function readIdentity(
  { object, position }: HclBlock,
  subject: string,
): Pick<Factor, "groupNames" | "groupIds" | "approvals"> {
  const reader = new HclReader(object);
  const texts = (key: string): readonly string[] =>
    rejecting(`${subject}: ${key}`, () => reader.texts(key)) ?? [];
  const [names, groupIds] = [texts("group_names"), texts("group_ids")];
  const approvals = rejecting(`${subject}: approvals`, () => reader.integer("approvals")) ?? 0;
  rejectUnknown(reader, subject);
  const groups = names.length + groupIds.length;
  if (groups === 0 || groups > MAX_COUNT)
    throw rejectPolicy(`${subject}: expected 1 to ${MAX_COUNT} group_names or group_ids`, position.line);
  if (approvals < 1 || approvals > MAX_COUNT)
    throw rejectPolicy(`${subject}: approvals must be 1 to ${MAX_COUNT}`, position.line);
  return { groupNames: names.map((name) => name.trim().toLowerCase()), groupIds, approvals };
}

function rejectUnknown(reader: HclReader, subject: string): void {
  const key = reader.unread()[0]?.keys[0];
  if (key) throw rejectPolicy(`${subject}: invalid key ${quoted(key.name)}`, key.position.line);
}
