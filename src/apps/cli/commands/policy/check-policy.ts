// Finds mistakes in a policy without a server. This checks only the syntax, since clients load no server
// code. Templates, TTLs and values are checked by the server when the policy is written.
import { HclError, type HclObject, type HclPosition } from "#lib/base/hcl/ast.ts";
import { toList, toText, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { type HclBlock, HclReader } from "#lib/base/hcl/hcl-block.ts";

const CAPABILITIES = [
  ...["create", "read", "update", "patch", "delete", "list", "scan"],
  ...["subscribe", "recover", "sudo", "deny"],
];
/** Values of `policy`, the older form of `capabilities`. */
const LEGACY_WORDS = ["deny", "read", "write", "sudo"];

/** @throws HclError for the first mistake */
export function checkPolicy(document: HclObject): void {
  const policy = new HclReader(document);
  policy.text("name");
  for (const block of policy.blocks("path", 1)) checkRule(block);
  rejectUnknownKeys(policy);
}

function checkRule({ labels, object, position }: HclBlock): void {
  if (labels[0]?.includes("+*")) throw rejection(position, "invalid use of wildcards ('+*' is forbidden)");
  const rule = new HclReader(object);
  const capabilities = rule.value("capabilities");
  for (const word of capabilities === undefined ? [] : toList(capabilities).values) {
    if (!CAPABILITIES.includes(toText(word))) throw unfit(word, `must be one of ${CAPABILITIES.join(", ")}`);
  }
  const legacyWord = rule.text("policy") ?? "";
  if (legacyWord !== "" && !LEGACY_WORDS.includes(legacyWord))
    throw rejection(rule.positionOf("policy"), `policy must be one of ${LEGACY_WORDS.join(", ")}`);
  rule.text("comment");
  for (const key of ["required_parameters", "subscribe_event_types"]) rule.texts(key);
  for (const key of ["allowed_parameters", "denied_parameters", "control_group"]) rule.blocks(key);
  rule.text("list_scan_response_keys_filter_path");
  rule.integer("pagination_limit");
  for (const key of ["min_wrapping_ttl", "max_wrapping_ttl"]) rule.value(key);
  rejectUnknownKeys(rule);
}

function rejectUnknownKeys(reader: HclReader): void {
  const [unknown] = reader.unread();
  if (unknown === undefined) return;
  const { name, position } = unknown.keys[0];
  throw rejection(position, `invalid key ${JSON.stringify(name)}`);
}

function rejection(position: HclPosition, reason: string): HclError {
  return new HclError("value", position, reason);
}
