import assert from "node:assert/strict";
import { test } from "node:test";
import { xmlElements, xmlErrorText, xmlOf, xmlText } from "#integrations/clouds/xml-text.ts";

for (const [feature, xml, text] of [
  ["entities and CDATA", "<Key>&amp;&#x1F511;<![CDATA[<]]></Key>", "&🔑<"],
  ["attributes and comments", '<!-- <Key>a</Key> --><Key xmlns="s3">b</Key>', "b"],
  ["a byte order mark and padding", '\uFEFF \n<?xml version="1.0"?> <Key> a </Key>', " a "],
  ["control characters", "<Key>&#x1;&#x1F;&#13;&#32;&amp;#1;</Key>", "\x01\x1f\r &#1;"],
] as const)
  test(`a response may contain ${feature}`, () => assert.equal(xmlText(xml, "Key"), text));

test("a nested list does not end its parent's member", () => {
  const xml = xmlOf("<member><Tags><member/><member>a</member></Tags><UserName>b</UserName></member>");
  assert.deepEqual(
    xmlElements(xml, "member").map((member) => xmlText(member, "UserName")),
    ["b"],
  );
});

test("a truncated response is an error that does not quote it", () => {
  const message = "the response is not valid XML: check for a proxy in between";
  assert.throws(() => xmlOf("<Result><Key>secret</Key>"), { message });
});

test("a proxy's error page has no error code", () => {
  assert.equal(xmlErrorText("<html><hr></html>", "Code"), "");
});
