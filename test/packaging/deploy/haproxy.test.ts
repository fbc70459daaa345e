// Runs deploy/docker/haproxy.cfg in HAProxy, in front of three HTTPS servers that stop or fail as nodes do.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, type TestContext, test } from "node:test";
import { issue } from "#test/certificates/test-authority.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";
import { foreignTool } from "../../compatibility/foreign-tool.ts";

const CONFIG = readFileSync(join(import.meta.dirname, "../../../deploy/docker/haproxy.cfg"), "utf8");
const { skip } = foreignTool("haproxy", ["-v"]);
/** Each backend checks once a second, so a node that fails meanwhile is marked down. */
const ENOUGH_CHECKS = 10;

async function aNode(t: TestContext, port: number) {
  const { pem: cert, keyPem: key } = await issue({});
  const server = createServer({ cert, key }, ({ url }, response) => {
    if (url === "/slow") node.held = response;
    else if (url === "/port") response.end(String(port));
    else if (node.health !== "frozen") {
      node.checks++;
      response.writeHead(node.health).end();
    }
  });
  const node = {
    server,
    port,
    health: 200 as number | "frozen",
    checks: 0,
    held: undefined as ServerResponse | undefined,
  };
  await once(server.listen(port, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return node;
}

function startHaproxy(t: TestContext, port: number): void {
  const folder = mkdtempSync(join(tmpdir(), "coffer-haproxy-"));
  const file = join(folder, "haproxy.cfg");
  const config = CONFIG.replace("bind :8200", `bind 127.0.0.1:${port}`)
    .replace(/node(\d):8200/g, (_, number) => `127.0.0.1:${port + Number(number)}`)
    .replaceAll("8299", String(port + 4));
  writeFileSync(file, config);
  const child = spawn("haproxy", ["-db", "-f", file], { stdio: "ignore" });
  t.after(() => {
    child.kill("SIGKILL");
    rmSync(folder, { recursive: true });
  });
}

async function aSlowRequest(t: TestContext) {
  const port = await freePort();
  const nodes = await Promise.all([1, 2, 3].map((number) => aNode(t, port + number)));
  startHaproxy(t, port);
  const ask = (path: string): Promise<string> =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const options = { host: "127.0.0.1", port, path, agent: false, rejectUnauthorized: false };
      get(options, resolve).on("error", reject);
    }).then(text);
  await until("health checks", () => nodes.every(({ checks }) => checks >= 2));
  const outcome = ask("/slow").catch(() => "cut");
  const node = await until("the request", () => nodes.find(({ held }) => held));
  return { ask, outcome, node, others: nodes.filter((other) => other !== node) };
}

// One at a time: on a busy machine, one process cannot answer the checks of several proxies within a second.
describe("the supplied HAProxy configuration", { skip }, () => {
  test("lets a stopping node finish its requests, and sends new ones elsewhere", async (t) => {
    const { ask, outcome, node, others } = await aSlowRequest(t);
    node.server.close();
    for (const other of others) other.checks = 0;
    await until("failed checks", () => others.every(({ checks }) => checks >= ENOUGH_CHECKS));
    node.held?.end("finished");
    assert.equal(await outcome, "finished");
    const ports = await Promise.all([1, 2, 3].map(() => ask("/port")));
    assert.ok(!ports.includes(String(node.port)));
  });

  for (const [state, health] of [
    ["frozen", "frozen"],
    ["partitioned", 474],
    ["sealed", 503],
  ] as const) {
    test(`closes the connections to a ${state} node`, { timeout: 60_000 }, async (t) => {
      const { outcome, node } = await aSlowRequest(t);
      node.health = health;
      assert.equal(await outcome, "cut");
    });
  }
});
