// `coffer local` that is stopped before its nodes are ready.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";

const COFFER = join(import.meta.dirname, "../../../../bin/coffer");

test("Ctrl-C during startup stops all nodes, and reports none as failed", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-local-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const words = ["local", `-data=${folder}`, `-port=${await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER)}`];
  const local = new PrintingProcess(COFFER, words);
  await local.printed("starting node1, node2, node3");
  assert.equal(await local.end("SIGINT"), 0, local.output);
  assert.match(local.output, /^.*\ncoffer: starting node1, node2, node3 …\n$/);
});
