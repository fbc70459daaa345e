import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { countClients } from "#lib/http/admission/count-clients.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

test("a connection counts toward the memory budget until it closes", () => {
  const [server, socket, admission] = [new EventEmitter(), new EventEmitter(), new ManualAdmission()];
  countClients(server as never, admission, false);
  server.emit("connection", socket);
  assert.ok(admission.budget.usedBytes("work") > 0);
  socket.emit("close");
  assert.equal(admission.budget.usedBytes("work"), 0);
});
