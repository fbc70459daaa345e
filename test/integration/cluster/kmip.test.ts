// KMIP clients on a cluster: every node listens, reads are answered where they arrive, and no key is lost with a leader.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { readResponse, writeRequest } from "#integrations/kmip/message/messages.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import { find, item, OPERATION, type OperationName, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { KmipConnection } from "#test/kmip/kmip-connection.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const ROLE = "/v1/kmip/scope/storage/role/array";
const CLIENTS = 4;
const CONNECTIONS = 24;

interface Credential {
  readonly certificate: string;
  readonly private_key: string;
  readonly ca_chain: readonly string[];
  readonly serial_number: string;
}

const keyOf = (byte: number) => new Uint8Array(32).fill(byte);
const secretData = (bytes: Uint8Array): Content => [
  item.enumeration("objectType", 7),
  item.structure("templateAttribute"),
  item.structure(
    "secretData",
    { ...item.enumeration("objectType", 2), tag: 0x420086 },
    item.structure(
      "keyBlock",
      item.enumeration("keyFormatType", 2),
      item.structure("keyValue", item.bytes("keyMaterial", bytes)),
    ),
  ),
];

describe("KMIP on three nodes", () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-kmip-"));
  const auditOf = (name: string): string => readFileSync(join(folder, `${name}.audit`), "utf8");
  let cluster: TestCluster;
  let root: HttpClient;
  let port = 0;
  let credential: Credential;

  before(async () => {
    const configOf = (name: string) =>
      `audit "file" "main" { options { file_path = "${join(folder, `${name}.audit`)}" log_raw = "true" } }`;
    cluster = await startCluster({ nodes: 3, folder, configOf });
    root = cluster.root(await cluster.leader());
    port = await freePort();
    (await root.put("/v1/sys/mounts/kmip", { type: "kmip" })).expect(204);
    (await root.put("/v1/kmip/config", { listen_addrs: `127.0.0.1:${port}` })).expect(204);
    (await root.put("/v1/kmip/scope/storage", {})).expect(204);
    (await root.put(ROLE, { operation_all: true })).expect(204);
    credential = await newCredential();
    await until("three listeners", () =>
      cluster.nodes.every(({ output }) => output.includes("KMIP listener started")),
    );
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  const newCredential = async (): Promise<Credential> =>
    (await root.put(`${ROLE}/credential/generate`, {})).expect(200).json.data;
  const connection = ({
    certificate,
    private_key: key,
    ca_chain: ca,
  } = credential): Promise<KmipConnection> =>
    KmipConnection.open({ port, cert: certificate, key, ca: [...ca] });
  const ask = async (open: KmipConnection, operation: OperationName, content: Content): Promise<Item> =>
    readResponse(await open.ask(writeRequest(4, OPERATION[operation], content)));

  test("each node serves reads, and a revocation applies immediately to open connections", async () => {
    const revoked = await newCredential();
    using writer = await connection();
    const id = textOf(await ask(writer, "register", secretData(keyOf(77))), "uniqueIdentifier") ?? "";
    const open = await Promise.all(Array.from({ length: CONNECTIONS }, () => connection(revoked)));
    for (const one of open) {
      const found = await ask(one, "get", [item.text("uniqueIdentifier", id)]);
      const block = find(find(found, "secretData"), "keyBlock");
      assert.deepEqual(new Uint8Array(find(find(block, "keyValue"), "keyMaterial")?.value ?? []), keyOf(77));
    }
    for (const { name } of cluster.nodes)
      assert.match(auditOf(name), /"path":"kmip\/message\/\d+\/get"/, name);
    const { serial_number } = revoked;
    (await root.put(`${ROLE}/credential/revoke`, { serial_number })).expect(204);
    for (const one of open) {
      await assert.rejects(ask(one, "get", [item.text("uniqueIdentifier", id)]), /unknown or revoked/);
      one[Symbol.dispose]();
    }
    const log = cluster.nodes.map(({ name }) => auditOf(name)).join("") + cluster.output;
    assert.match(log, /^(?=.*"path":"kmip\/message\/\d+\/get").*"error_code":"permission_denied"/m);
    for (const form of [keyOf(77).toHex(), keyOf(77).toBase64().slice(0, 40)])
      assert.ok(!log.includes(form), "a key stands in a log");
  });

  test("a leader is killed while clients register keys: each that was confirmed is there", async () => {
    const confirmed = new Map<string, number>();
    let isOver = false;
    const clients = Array.from({ length: CLIENTS }, async (_, at) => {
      for (let count = 0; !isOver; count++) {
        const byte = (at * 50 + count) % 256;
        try {
          using open = await connection();
          const made = await ask(open, "register", secretData(keyOf(byte)));
          confirmed.set(textOf(made, "uniqueIdentifier") ?? "", byte);
        } catch (error) {
          // Not executed, or nobody knows: this client goes on with its next key.
          assert.ok(error instanceof Error);
        }
      }
    });
    const more = async (what: string) => {
      const before = confirmed.size;
      await until(what, () => confirmed.size >= before + 10);
    };
    await more("keys before the leader is lost");
    const leader = await cluster.leader();
    await leader.end("SIGKILL");
    await more("keys under the next leader");
    isOver = true;
    await Promise.all(clients);
    using reader = await connection();
    for (const [id, byte] of confirmed) {
      const found = await ask(reader, "get", [item.text("uniqueIdentifier", id)]);
      const value = find(find(find(found, "secretData"), "keyBlock"), "keyValue");
      assert.deepEqual(new Uint8Array(find(value, "keyMaterial")?.value ?? []), keyOf(byte), id);
    }
  });
});
