// Unmodified KMIP clients from PyPI against the real process.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { readResponse, writeRequest } from "#integrations/kmip/message/messages.ts";
import { OPERATION } from "#integrations/kmip/message/vocabulary.ts";
import { KmipConnection } from "#test/kmip/kmip-connection.ts";
import { freePort } from "#test/server/free-port.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";
import { foreignTool, runTool } from "./foreign-tool.ts";
import { pythonPackages } from "./python-packages.ts";

const PYKMIP = ["PyKMIP==0.11.0"];
const MONGODB = ["pymongocrypt==1.21.4", "pymongo==4.21.0"];
const python = foreignTool("python3", ["--version"]);

describe("KMIP clients", { skip: python.skip }, () => {
  let server: UnsealedServer;
  let port = 0;
  const at = (name: string) => join(server.process.folder, name);
  const identity = () => [at("ca.pem"), at("client.pem"), at("client.key")] as const;

  before(async () => {
    server = await UnsealedServer.start({ config: 'kmip_namespace_ports = ["1024-65535"]' });
    port = await freePort();
    const { root } = server;
    const role = "/v1/kmip/scope/storage/role/array";
    (await root.put("/v1/sys/mounts/kmip", { type: "kmip" })).expect(204);
    (await root.put("/v1/kmip/config", { listen_addrs: [`127.0.0.1:${port}`] })).expect(204);
    (await root.put("/v1/kmip/scope/storage", {})).expect(204);
    (await root.put(role, { operation_all: true })).expect(204);
    const { data } = (await root.put(`${role}/credential/generate`, {})).expect(200).json;
    const files = [data.ca_chain.join("\n"), data.certificate, data.private_key];
    identity().forEach((path, index) => void writeFileSync(path, files[index], { mode: 0o600 }));
    await listens();
  });
  after(() => server[Symbol.asyncDispose]());

  const connects = async (): Promise<boolean> => {
    try {
      using connection = await KmipConnection.open({ port, rejectUnauthorized: false });
      return connection.socket.encrypted;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code !== "ECONNREFUSED";
    }
  };
  const listens = () => until("the port of KMIP", connects);
  const run = async (script: string, packages: readonly string[]): Promise<string[]> => {
    const env = { PYTHONPATH: await pythonPackages(...packages) };
    const args = [join(import.meta.dirname, script), String(port), ...identity()];
    return (await runTool("python3", args, { env })).trim().split("\n");
  };

  test("PyKMIP makes, finds, uses and destroys keys in every version", async () => {
    const versions = ["KMIP_1_0", "KMIP_1_1", "KMIP_1_2", "KMIP_1_3", "KMIP_1_4"];
    assert.deepEqual(await run("kmip_life.py", PYKMIP), versions);
  });

  test("MongoDB's library encrypts by a master key of the server", async () => {
    assert.deepEqual(await run("kmip_mongodb.py", MONGODB), ["a patient", "a patient"]);
  });

  test("an engine of a namespace has a port and keys of its own", async () => {
    const { root } = server;
    const own = await freePort();
    (await root.put("/v1/sys/namespaces/team", {})).expect(200);
    (await root.put("/v1/team/sys/mounts/kmip", { type: "kmip" })).expect(204);
    const taken = await root.put("/v1/team/kmip/config", { listen_addrs: [`localhost:${port}`] });
    assert.match(taken.expect(400).text, /another KMIP listener uses this port/);
    (await root.put("/v1/team/kmip/config", { listen_addrs: [`127.0.0.1:${own}`] })).expect(204);
    (await root.put("/v1/team/kmip/scope/s", {})).expect(204);
    (await root.put("/v1/team/kmip/scope/s/role/r", { operation_query: true })).expect(204);
    const { data } = (await root.put("/v1/team/kmip/scope/s/role/r/credential/generate", {})).expect(
      200,
    ).json;
    const client = { cert: data.certificate, key: data.private_key, ca: data.ca_chain };
    using there = await until("its port", () => KmipConnection.open({ port: own, ...client }));
    readResponse(await there.ask(writeRequest(4, OPERATION.query, [])));
    const locate = writeRequest(4, OPERATION.locate, []);
    const rejected = await there.ask(locate);
    assert.throws(() => readResponse(rejected), /does not allow the operation Locate/);
    await assert.rejects(KmipConnection.open({ port, ...client, maxVersion: "TLSv1.2" }));
  });

  test("no mount gets a port that the server needs for itself", async () => {
    const { root, process } = server;
    const { host } = new URL(process.address);
    (await root.put("/v1/sys/mounts/greedy", { type: "kmip" })).expect(204);
    const { text } = (await root.put("/v1/greedy/config", { listen_addrs: [host] })).expect(400);
    assert.match(text, /the server itself uses this port/);
  });

  test("a namespace gets only the ports that the operator allows", async () => {
    const { root } = server;
    (await root.put("/v1/team/sys/mounts/low", { type: "kmip" })).expect(204);
    const { text } = (await root.put("/v1/team/low/config", { listen_addrs: "127.0.0.1:1023" })).expect(400);
    assert.match(text, /kmip_namespace_ports does not include this port/);
  });

  test("a sealed node closes the port, and opens it again", async () => {
    await server.seal();
    await until("the port is closed", async () => !(await connects()));
    await server.unseal();
    await listens();
  });
});
