import assert from "node:assert/strict";
import { BlockList } from "node:net";
import { test } from "node:test";
import { areWithin, isWithin, parseCidrs } from "#sdk/framework/bound-cidrs.ts";

test("a full-length prefix is shown as the address alone", () => {
  const cidrs = ["10.0.0.0/8", "127.0.0.1/32", "10.1.2.3/8", "::1/128", "fe80::/10", "192.168.1.1"];
  assert.deepEqual(parseCidrs("f", cidrs), [
    "10.0.0.0/8",
    "127.0.0.1",
    "10.1.2.3/8",
    "::1",
    "fe80::/10",
    "192.168.1.1",
  ]);
});

test("an invalid address is rejected by field name, and not repeated", () => {
  for (const cidr of [
    "zz",
    "10.0.0.0/33",
    "10.0.0.0/-1",
    "10.0.0.0/8/8",
    "10.0.0",
    "::/129",
    "fe80::1%eth0",
    "",
  ]) {
    assert.throws(() => parseCidrs("token_bound_cidrs", [cidr]), {
      code: "invalid_request",
      message: "token_bound_cidrs: invalid CIDR address: expected addresses like 10.0.0.0/8 or 192.168.1.1",
    });
  }
  const many = new Array(1025).fill("10.0.0.1");
  assert.throws(() => parseCidrs("f", many), { message: "f: contains more than 1024 addresses" });
});

test("addresses in and out, mapped and with zones", () => {
  assert.ok(isWithin([], "anything"));
  assert.ok(isWithin(["10.0.0.0/8"], "10.255.255.255"));
  assert.ok(!isWithin(["10.0.0.0/8"], "11.0.0.0"));
  assert.ok(isWithin(["10.0.0.0/8"], "::ffff:10.0.0.1"));
  assert.ok(!isWithin(["10.0.0.0/8"], "::1"));
  assert.ok(isWithin(["fe80::/10"], "fe80::1%eth0"));
  assert.ok(isWithin(["10.1.2.3/8"], "10.9.9.9"));
  assert.ok(!isWithin(["10.0.0.0/8"], ""));
  assert.ok(isWithin(["0.0.0.0/0"], "8.8.8.8"));
  assert.ok(!isWithin(["::/0"], "8.8.8.8"));
  assert.ok(isWithin(["::ffff:10.0.0.0/104"], "10.9.9.9"));
  assert.ok(!isWithin(["::ffff:10.0.0.0/104"], "11.0.0.1"));
});

test("1,024 CIDRs are checked against 1,024 bounds without a lookup for each pair", (t) => {
  const networks = Array.from({ length: 1024 }, (_, at) => `10.${at >> 8}.${at & 255}`);
  const bounds = networks.map((network) => `${network}.0/24`);
  const check = t.mock.method(BlockList.prototype, "check");
  assert.equal(
    areWithin(
      bounds,
      networks.map((network) => `${network}.128/25`),
    ),
    true,
  );
  assert.equal(check.mock.callCount(), 1024);
  for (const outside of ["10.0.0.0/23", "10.4.0.0/25", "::/128", "x"])
    assert.equal(areWithin(bounds, [outside]), false);
});

test("an IPv4-mapped address counts as IPv4 in every notation", () => {
  for (const address of ["::ffff:10.1.0.1", "::FFFF:a01:1", "0:0:0:0:0:ffff:10.1.0.1", "0::ffff:0a01:0001"])
    assert.deepEqual(
      [isWithin(["10.1.0.0/16"], address), isWithin(["::/0"], address)],
      [true, false],
      address,
    );
  assert.ok(isWithin(["fd00::/8"], "fd00::ffff:a01:1"));
});
