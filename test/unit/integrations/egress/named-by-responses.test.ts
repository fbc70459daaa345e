// Addresses that answers name. The addresses of this test are only judged: nothing is called.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isInternalAddress, requirePublicName } from "#integrations/egress/named-by-responses.ts";

const ISSUER = "https://accounts.example.com";

test("addresses of this machine, its link and metadata services are internal, however they are written", () => {
  const internal = [
    ...[
      "127.0.0.1",
      "127.8.9.1",
      "0.0.0.0",
      "169.254.169.254",
      "100.100.100.200",
      "224.0.0.1",
      "255.255.255.255",
    ],
    ...["::", "::1", "fe80::1", "fe80::1%eth0", "fd00:ec2::254", "fd20:ce::254", "ff02::1"],
    ...["::ffff:127.0.0.1", "::ffff:a9fe:a9fe", "::127.0.0.1", "64:ff9b::a9fe:a9fe", "2002:7f00:1::"],
    ...["nonsense", ""],
  ];
  assert.deepEqual(
    internal.filter((address) => !isInternalAddress(address)),
    [],
  );
  const others = [
    "8.8.8.8",
    "10.1.2.3",
    "192.168.1.1",
    "100.64.0.1",
    "2001:db8::1",
    "fd12::1",
    "::ffff:8.8.8.8",
  ];
  assert.deepEqual(others.filter(isInternalAddress), []);
});

test("names are judged too, and TLS is not given up", () => {
  const rejected = [
    ...[
      "https://localhost/keys",
      "https://a.localhost./keys",
      "https://127.1/keys",
      "https://0x7f000001/keys",
    ],
    ...["https://[::1]/keys", "https://metadata.google.internal/keys", "http://keys.example.net/"],
  ];
  for (const url of rejected)
    assert.throws(() => requirePublicName(url, ISSUER), { failure: "forbidden" }, url);
  for (const url of [
    "https://www.googleapis.com/oauth2/v3/certs",
    "https://keys.corp.internal/",
    "https://10.0.0.7/",
  ]) {
    requirePublicName(url, ISSUER);
  }
  requirePublicName("http://keys.example.net/", "http://sso.example.net");
});
