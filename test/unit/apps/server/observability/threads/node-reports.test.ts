import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeReports } from "#apps/server/observability/threads/consensus-telemetry.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("the log names the leader once, whatever steps an election takes", () => {
  const logger = recordingLogger();
  const { onRole } = nodeReports({
    logger,
    nameOf: (member) => `node${member}`,
    onVerified: () => {},
  });
  onRole({ role: "follower", term: 1, leader: 0 });
  onRole({ role: "follower", term: 1, leader: 2 });
  onRole({ role: "follower", term: 1, leader: 2 });
  onRole({ role: "pre-candidate", term: 1, leader: 0 });
  onRole({ role: "candidate", term: 2, leader: 0 });
  onRole({ role: "leader", term: 2, leader: 1 });
  const told = logger.lines.filter(({ level }) => level === "info").map(({ message }) => message);
  assert.deepEqual(told, [
    "another node is the leader",
    "the cluster has no leader: starting an election",
    "this node is the leader",
  ]);
});
