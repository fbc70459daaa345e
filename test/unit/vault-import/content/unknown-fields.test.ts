import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { aGroup, aVault } from "#test/in-process-import.ts";
import { checkRawRecord } from "#vault-import/content/known-mount-data.ts";
import { checkSystemData } from "#vault-import/content/unknown-data.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const UNKNOWN = new BinaryWriter().tag(99, WireType.Varint).bool(true).finish();

function nested(number: number, bytes: Uint8Array): Uint8Array {
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(bytes).finish();
}

for (const [name, entries] of [
  ["number 99 of groups", aGroup("g", {}, UNKNOWN)],
  ["number 99 of aliases", aGroup("g", {}, nested(11, UNKNOWN))],
  ["number 99 of TOTP methods", { "sys/login-mfa/method/m": nested(6, UNKNOWN) }],
  ["number 99 of MFA enforcements", { "sys/login-mfa/enforcement/e": UNKNOWN }],
  ["new_limit in sys/expire/id/", { "sys/expire/id/l": { new_limit: 1 } }],
] as const)
  test(`an import stops at the unknown field ${name}`, async () => {
    const report = new ImportReport();
    await checkSystemData({ vault: aVault(entries), report }, "logical/id/");
    assert.match(String(report.describe().obstacles), new RegExp(`^the field ${name} is unknown`));
  });

for (const [type, name, bytes] of [
  ["kv", "id/config", UNKNOWN],
  ["kv", "id/metadata/a", nested(2, nested(2, UNKNOWN))],
  ["transit", "policy/k", utf8('{"name":"k","key_usages":["verify"]}')],
] as const)
  test(`an import stops at an unknown field in the ${type} record ${name}`, () => {
    const report = new ImportReport();
    const entry = { type, path: "m/", options: { version: "2" } } as unknown as MountEntry;
    checkRawRecord(report, { old: { backendUuid: "id" }, entry }, name, bytes);
    assert.ok(report.isBlocked);
  });
