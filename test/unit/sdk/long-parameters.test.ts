// With a regular expression that backtracks, each of these inputs takes over a second.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePublicKey } from "#engines/ssh/keys/public-key.ts";
import { decodeBase32 } from "#lib/base/base32.ts";
import { NameTemplate } from "#lib/templates/name-template.ts";
import { filledTemplate } from "#sdk/framework/identity-template.ts";
import { number } from "#sdk/logical/fields/scalars.ts";
import { normalizePolicyName } from "#sdk/logical/policy-names.ts";

const long = (text: string): string => text.repeat(60_000);
const CHECKS: Readonly<Record<string, () => void>> = {
  "policy name": () => assert.throws(() => normalizePolicyName(`a${long(" ")}b`), /longer than/),
  number: () => assert.equal(number("").parse(`${long("1")}!`), undefined),
  "Base32 key": () => assert.equal(decodeBase32(`${long("=")}a`), undefined),
  "SSH key": () => assert.throws(() => parsePublicKey("key", long("sk-")), /not an SSH public key/),
  "identity template": () => assert.equal(filledTemplate(long("{"), undefined), long("{")),
  "decimal literal": () => assert.throws(() => new NameTemplate(`{{ ${long("1")}e }}`), /number/),
  "hexadecimal literal": () => assert.throws(() => new NameTemplate(`{{ 0x${long("1")}p }}`), /number/),
};

for (const [name, check] of Object.entries(CHECKS)) {
  test(`a long, invalid ${name} is handled in linear time`, () => {
    const before = process.cpuUsage();
    check();
    assert.ok(process.cpuUsage(before).user < 500_000);
  });
}
