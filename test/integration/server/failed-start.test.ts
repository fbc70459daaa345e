import assert from "node:assert/strict";
import { test } from "node:test";
import { freePort } from "#test/server/free-port.ts";
import { ServerProcess } from "#test/server/server-process.ts";

test("a start that fails while auto-unseal is running prints only its cause", async () => {
  const port = await freePort();
  // The main thread's check of the port passes, so the failure comes after the seal has started.
  // The timer delays the exit, so that a task that still reads the store has time to fail.
  const preload = `import { Server } from "node:net";
    import { isMainThread } from "node:worker_threads";
    if (isMainThread && process.argv.includes("server")) setInterval(() => {}, 1000);
    const { listen } = Server.prototype;
    Server.prototype.listen = function (...args) {
      if (!isMainThread && args[0].port === ${port}) throw new Error("injected failure");
      return listen.apply(this, args);
    };`;
  const env = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}` };
  const config = `seal "static" { current_key_id = "a" current_key = "${"ab".repeat(32)}" }`;
  await assert.rejects(ServerProcess.start({ tls: false, port, config, env }), ({ message }: Error) => {
    assert.match(message, /^Error starting the server: .*injected failure/m);
    assert.doesNotMatch(message, /not open|Node\.js v/);
    return true;
  });
});
