import assert from "node:assert/strict";
import { test } from "node:test";
import { discoverEtcd } from "#physical/etcd/discover-etcd.ts";

const RECORDS: Record<string, string[]> = {
  "_etcd-client-ssl._tcp.safe.example": ["20 one.safe.example", "10 two.safe.example"],
  "_etcd-client._tcp.safe.example": ["10 plain.safe.example"],
  "_etcd-client-blue._tcp.plain.example": ["0 blue.plain.example"],
};

async function resolve(name: string) {
  const found = RECORDS[name];
  if (found === undefined) throw new Error(`querySrv ENOTFOUND ${name}`);
  return found.map((text) => {
    const [priority, host = ""] = text.split(" ");
    return { name: host, port: 2379, priority: Number(priority), weight: 0 };
  });
}

test("servers with TLS come first, in the order of their priority", async () => {
  const found = await discoverEtcd({ domain: "safe.example", name: undefined }, resolve);
  assert.deepEqual(found, ["https://two.safe.example:2379", "https://one.safe.example:2379"]);
});

test("a domain can have several clusters, by name", async () => {
  const found = await discoverEtcd({ domain: "plain.example", name: "blue" }, resolve);
  assert.deepEqual(found, ["http://blue.plain.example:2379"]);
  await assert.rejects(
    discoverEtcd({ domain: "plain.example", name: undefined }, resolve),
    /discovery_srv: plain.example has no SRV records for etcd/,
  );
});
