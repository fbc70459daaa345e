import assert from "node:assert/strict";
import { test } from "node:test";
import { runCommand } from "#test/run-command.ts";

test("a flag that is invalid or would have no effect is rejected by name, before any request", async () => {
  const cases = {
    "-rate=5": /-rate: expected 20 to 2000/,
    "-duration=100h": /-duration: expected 1s to 2h46m40s/,
    "-max-outage=10ms": /-max-outage: .* below 125ms/,
    "-fault=kill": /-fault: expected step-down/,
    "-fault=step-down -fault-command=x": /cannot be combined/,
    "-fault-interval=5s": /-fault-interval requires/,
    "-fault-command=a;b": /without a shell/,
    "-seed=1": /-seed requires -local/,
    "-local -namespace=a": /-namespace cannot be used with -local/,
    "-local -fault=nap": /-fault: expected kill, .* not "nap"/,
    "-scratch=all": /-scratch: expected namespace or mount/,
    "-addresses=node1": /-addresses: "node1" is not an address/,
    "-report=a -history=./a": /must be different files/,
    "-report=/no/such/folder/a.html": /-report: cannot write/,
  };
  const environment = { VAULT_ADDR: "unix:///no/such/socket", VAULT_TOKEN: "any" };
  for (const [flags, message] of Object.entries(cases)) {
    const { code, stderr } = await runCommand(`chaos ${flags}`, { environment });
    assert.equal(code, 1, flags);
    assert.match(stderr, message);
  }
});
