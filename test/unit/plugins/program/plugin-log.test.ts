import assert from "node:assert/strict";
import { test } from "node:test";
import { PluginLog } from "#plugins/program/plugin-log.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";

test("lines of JSON keep their level and fields, others are taken as they are", () => {
  const logger = new RecordingLogger();
  const lines = new PluginLog({ logger, monotonicMs: () => 0 }).lines();
  lines(Buffer.from('{"@level":"warn","@message":"slow","@timestamp":"now","ms":12}\npl'));
  lines(Buffer.from("ain\n"));
  const [first, second] = logger.lines;
  assert.deepEqual([first?.level, first?.message, first?.fields], ["warn", "slow", { ms: 12 }]);
  assert.deepEqual([second?.level, second?.message], ["info", "plain"]);
});

test("a letter that arrives in two pieces stays whole", () => {
  const logger = new RecordingLogger();
  const lines = new PluginLog({ logger, monotonicMs: () => 0 }).lines();
  const bytes = Buffer.from("Schlüssel\n");
  const middle = bytes.indexOf("ü") + 1;
  lines(bytes.subarray(0, middle));
  lines(bytes.subarray(middle));
  assert.equal(logger.lines[0]?.message, "Schlüssel");
});

test("of a flood 200 lines a second are kept, and one says so", () => {
  const logger = new RecordingLogger();
  let nowMs = 0;
  const log = new PluginLog({ logger, monotonicMs: () => nowMs });
  for (let line = 0; line < 1000; line++) log.write(`line ${line}`);
  assert.equal(logger.lines.length, 201);
  assert.match(logger.lines.at(-1)?.message ?? "", /prints too many lines/);
  nowMs = 1000;
  log.write("later");
  assert.equal(logger.lines.at(-1)?.message, "later");
});
