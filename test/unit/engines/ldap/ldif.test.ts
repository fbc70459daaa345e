import assert from "node:assert/strict";
import { test } from "node:test";
import { LdifError, parseLdif } from "#engines/ldap/dynamic/ldif.ts";
import { utf8Text } from "#lib/base/bytes.ts";

/** Values as texts. */
function read(ldif: string): unknown {
  return JSON.parse(
    JSON.stringify(parseLdif(ldif), (_, value) => {
      if (value instanceof Uint8Array) return utf8Text(value);
      return value instanceof Map ? Object.fromEntries(value) : value;
    }),
  );
}

test("entries may have folded lines, comments, base64 and Windows line endings", () => {
  const ldif = [
    "version: 1",
    "# a person",
    "dn:: Y249WsO2ZSxkYz14",
    "objectClass: person",
    "ObjectClass: top",
    "description: one",
    "  line",
    "",
    "",
    "dn: cn=b",
    "cn:b",
    "",
  ];
  assert.deepEqual(read(ldif.join("\r\n")), [
    {
      kind: "add",
      name: "cn=Zöe,dc=x",
      attributes: { objectClass: ["person", "top"], description: ["one line"] },
    },
    { kind: "add", name: "cn=b", attributes: { cn: ["b"] } },
  ]);
});

test("changes of an entry are steps, the last one with its hyphen or without", () => {
  const steps = [
    "add: member",
    "member: a",
    "member: b",
    "-",
    "delete: seeAlso",
    "-",
    "replace: sn",
    "sn: x",
  ];
  const expected = [
    { operation: "add", attribute: "member", values: ["a", "b"] },
    { operation: "delete", attribute: "seeAlso", values: [] },
    { operation: "replace", attribute: "sn", values: ["x"] },
  ];
  for (const end of ["", "\n-\n"]) {
    const ldif = `dn: cn=group\nchangetype: modify\n${steps.join("\n")}${end}`;
    assert.deepEqual(read(ldif), [{ kind: "modify", name: "cn=group", steps: expected }]);
  }
});

test("an invalid entry is rejected with its line, and without its value", () => {
  for (const [ldif, message] of [
    ["", "there is no entry"],
    ["cn: secret", "line 1: missing 'dn:'"],
    ["dn: cn=a\nsecret", 'line 2: expected "name: value"'],
    ["dn: cn=a\njpegPhoto:< file:///secret", "line 2: URL values are not supported"],
    ["dn: cn=a\ncn:: $secret", 'line 2: expected base64 after "::"'],
    ["dn: cn=a\nchangetype: modrdn\nnewrdn: cn=b", "line 2: expected the changetype add, modify or delete"],
    ["dn: cn=a\nchangetype: modify\nincrement: uid", "line 3: expected add, delete or replace"],
    ["dn: cn=a\nchangetype: modify\nadd: a\nb: secret", 'line 4: expected a value of a, or a line with "-"'],
  ] as const) {
    assert.throws(() => parseLdif(ldif), new LdifError(message), ldif);
  }
});

test("a deletion may be written in the forms that Vault accepts", () => {
  for (const ldif of [
    "dn: cn=a\nchangetype: delete\n-\n",
    "\n dn: cn=a\nchangetype: delete",
    "dn: cn=a\ncontrol: 1.2.840.113556.1.4.805 true\nchangetype: delete",
  ])
    assert.deepEqual(read(ldif), [{ kind: "delete", name: "cn=a" }]);
});

test("a deletion with a value is rejected, since it would delete the whole entry", () => {
  assert.throws(() => parseLdif("dn: cn=a\nchangetype: delete\nmember: b"), /line 3: expected an empty line/);
});
