// Gateways write X-Forwarded-For in several forms, and the server finds the client in it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ForwardedFor } from "#lib/http/forwarded-for.ts";

const PROXY = "10.0.0.1";

function clientOf(lines: readonly string[], hopSkips = 0) {
  const rules = {
    authorizedCidrs: ["10.0.0.0/8"],
    hopSkips,
    rejectsNotAuthorized: true,
    rejectsNotPresent: false,
  };
  const { address, port } = new ForwardedFor(rules).clientOf(PROXY, lines);
  return port === undefined ? address : `${address} ${port}`;
}

test("an address comes with or without port, in brackets or quotes, as gateways send it", () => {
  for (const [header, client] of [
    ["203.0.113.7", "203.0.113.7"],
    ["203.0.113.7:51234", "203.0.113.7 51234"],
    ["2001:db8::7", "2001:db8::7"],
    ["2001:DB8:0::7", "2001:db8::7"],
    ["[2001:db8::7]", "2001:db8::7"],
    ["[2001:db8::7]:51234", "2001:db8::7 51234"],
    ['"[2001:db8::7]:51234"', "2001:db8::7 51234"],
    ["::ffff:203.0.113.7", "203.0.113.7"],
    ["[::ffff:203.0.113.7]:80", "203.0.113.7 80"],
    ["[fe80::1%eth0]:80", "fe80::1 80"],
    [" 203.0.113.7:51234 ,", "203.0.113.7 51234"],
  ] as const) {
    assert.equal(clientOf([header]), client, header);
  }
});

test("hops are counted from the right, over all lines, without empty elements", () => {
  const lines = ["198.51.100.1, 203.0.113.7:1", " , 192.0.2.9:2,"];
  assert.equal(clientOf(lines), "192.0.2.9 2");
  assert.equal(clientOf(lines, 1), "203.0.113.7 1");
  assert.throws(() => clientOf(lines, 3), /hops to skip would skip before earliest chain link/);
});

test("a header without any address is as good as none", () => {
  for (const lines of [[], [""], [" , "]]) assert.equal(clientOf(lines), PROXY);
});

test("what names no address is refused", () => {
  for (const hop of [
    "client",
    "203.0.113",
    "203.0.113.7:",
    "203.0.113.7:99999",
    "[203.0.113.7]",
    "[::1",
    '"203.0.113.77',
    "::1]:80",
  ]) {
    assert.throws(
      () => clientOf([hop]),
      { code: "invalid_request", message: "malformed x-forwarded-for header" },
      hop,
    );
  }
});
