// `npm test -- --dead-members`: real nodes, one of which stays away for longer than anybody waits. A command of its own, since
// nobody may set less than a minute; test/unit/cluster/membership/autopilot has its short form.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({ nodes: 4 });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const AUTOPILOT = "/v1/sys/storage/raft/autopilot";

async function configure(settings: object): Promise<void> {
  const response = await cluster.root(await cluster.leader()).put(`${AUTOPILOT}/configuration`, settings);
  response.expect(200, 204);
}

test("a dead member stays while the least quorum needs it, and goes when it does not", async () => {
  const [dead] = await cluster.followers();
  assert.ok(dead);
  await configure({
    cleanup_dead_servers: true,
    dead_server_last_contact_threshold: "1m",
    min_quorum: 4,
  });
  await dead.end("SIGKILL");
  const silentSeconds = async (): Promise<number> => {
    const state = await cluster.root(await cluster.leader()).get(`${AUTOPILOT}/state`);
    const { healthy, last_contact: lastContact } = state.expect(200).data.servers[dead.name];
    const [, minutes = 0, seconds = 0] = /^(?:(\d+)m)?(?:([\d.]+)s)?$/.exec(lastContact) ?? [];
    return healthy ? 0 : 60 * Number(minutes) + Number(seconds);
  };
  // Autopilot looks every two seconds.
  await until("it is dead for long", async () => (await silentSeconds()) > 65 || undefined, 90_000);
  assert.equal((await cluster.servers(await cluster.leader())).length, 4);
  await configure({ min_quorum: 3 });
  await until("it is removed", async () => {
    return (await cluster.servers(await cluster.leader())).length === 3 || undefined;
  });
  await dead.start();
  await until(
    "it hears of it",
    async () => (await dead.client.get("/v1/sys/health")).status === 530 || undefined,
  );
});
