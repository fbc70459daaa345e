import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { openSyslog } from "#apps/server/syslog/syslog-link.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-syslog-"));
after(() => rmSync(folder, { recursive: true }));
const TARGET = { kind: "syslog", facility: 4, tag: "vault" } as const;

test("each line is a message of its own, with facility, tag and time", async () => {
  const path = join(folder, "log");
  let text = "";
  const server = net.createServer((socket) =>
    socket.on("data", (data) => (text += data)).on("error", () => {}),
  );
  server.listen(path).unref();
  await once(server, "listening");
  const logger = recordingLogger();
  const link = await openSyslog(TARGET, logger, [path]);
  await link.write(utf8('{"a":1}\n{"b":2}\n'));
  await until("the lines arrive", () => text.endsWith('{"b":2}\n') || undefined);
  assert.match(
    text,
    /^<38>[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d vault\[\d+\]: \{"a":1\}\n<38>.{15} vault\[\d+\]: \{"b":2\}\n$/,
  );
  assert.deepEqual(logger.lines, []);
  for (let times = 0; times < 2; times++) await link.write(utf8(`"${"x".repeat(9000)}"\n`));
  assert.deepEqual(
    logger.lines.map(({ message }) => message),
    ["an audit entry exceeds rsyslog's default size limit: increase its maxMessageSize"],
  );
  link.close();
  server.close();
});

test("where no syslog listens that is said", async () => {
  await assert.rejects(
    openSyslog(TARGET, recordingLogger(), [join(folder, "nobody")]),
    /no syslog daemon is listening at .*nobody/,
  );
});
