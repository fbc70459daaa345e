import assert from "node:assert/strict";
import { test } from "node:test";
import { UsedPorts } from "#engines/kmip/listeners/shared-ports.ts";
import { aKmipCore, done } from "#test/kmip/kmip-stage.ts";

test("only different ports or different IP addresses keep two listeners apart", () => {
  for (const other of [
    "127.0.0.1:5696",
    "localhost:05696",
    ":5696",
    "0.0.0.0:5696",
    "[0::0]:5696",
    "[::ffff:7f00:1]:5696",
  ])
    assert.ok(new UsedPorts(["127.0.0.1:5696"]).isShared(other), other);
  for (const other of ["127.0.0.1:5697", "127.0.0.2:5696", "[::1]:5696"])
    assert.ok(!new UsedPorts(["127.0.0.1:5696"]).isShared(other), other);
});

test("a listener cannot take the port of another one, but can be updated", async () => {
  const core = await aKmipCore();
  await done(core.post("kmip/ca/second/generate", { key_bits: 256 }));
  const listen = (address: string) => core.post("kmip/listener/second", { address, ca: "second" });
  assert.match(String((await listen("localhost:5696")).errors), /another KMIP listener uses this port/);
  for (const address of ["localhost:5697", "0.0.0.0:5697"]) await done(listen(address));
  assert.equal((await core.post("kmip/config", { listen_addrs: "127.0.0.1:5697" })).status, 400);
});

test("a listener's host names have a length limit", async () => {
  const core = await aKmipCore();
  const { errors } = await core.post("kmip/config", { server_hostnames: "a".repeat(254) });
  assert.match(String(errors), /at most 100 names of 253 characters/);
});
