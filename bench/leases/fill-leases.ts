// Gives a cluster its leases, by a snapshot that is restored into it, and some more that end at the same moment.
import { rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "#test/run-command.ts";
import type { AppCluster } from "../cluster/app-cluster.ts";
import { Load } from "../load/load.ts";
import { writeLeaseArchive } from "./lease-archive.ts";

const BATCH = 500;
const CONNECTIONS = 32;
const ADDRESS = { ip: "127.0.0.1" };

export async function fillLeases({ cluster }: AppCluster, copies: number): Promise<void> {
  const leader = await cluster.leader();
  const root = cluster.root(leader);
  (await root.put("/v1/sys/mounts/ssh", { type: "ssh" })).expect(204);
  const role = { key_type: "otp", default_user: "app", cidr_list: "127.0.0.0/8" };
  for (const name of ["host", "ending"]) (await root.put(`/v1/ssh/roles/${name}`, role)).expect(204);
  const lease = (await root.put("/v1/ssh/creds/host", ADDRESS)).expect(200).json.lease_id;
  const snapshot = (await root.get("/v1/sys/storage/raft/snapshot")).expect(200).bytes;
  const file = join(cluster.folder, "leases.snap");
  const seal = { keyId: "test", keyFile: join(cluster.folder, "seal.key") };
  console.error(`a snapshot with ${copies} leases is being written`);
  await writeLeaseArchive({ snapshot, seal, lease, copies, file });
  console.error(`${Math.round(statSync(file).size / 2 ** 20)} MiB are being restored`);
  const { code, stderr } = await runCommand(["operator", "raft", "snapshot", "restore", file], {
    environment: { VAULT_ADDR: leader.address, VAULT_TOKEN: cluster.rootToken },
  });
  if (code !== 0) throw new Error(`the leases cannot be restored: ${stderr}`);
  rmSync(file);
  await cluster.whole();
}

/** Asks for `count` leases that end within the second that begins at `atMs`, a monotonic time. */
export async function addEnding(app: AppCluster, count: number, atMs: number): Promise<void> {
  const { cluster } = app;
  const leader = await cluster.leader();
  const order = { target: app.targetOf(leader), connections: CONNECTIONS, keys: BATCH };
  const body = JSON.stringify(ADDRESS);
  const request = { method: "POST", path: "/v1/ssh/creds/ending", body, token: cluster.rootToken } as const;
  using load = await Load.open({ ...order, request });
  for (let made = 0; made < count; made += BATCH) {
    const leftSeconds = Math.round((atMs - performance.now()) / 1000);
    if (leftSeconds < 1) throw new Error("the first leases end before the last are there: see --patience");
    const tuned = { default_lease_ttl: `${leftSeconds}s` };
    (await cluster.root(leader).put("/v1/sys/mounts/ssh/tune", tuned)).expect(204);
    await load.each();
  }
}

/** Of those that end together. */
export async function hasEnding({ cluster }: AppCluster): Promise<boolean> {
  const root = cluster.root(await cluster.leader());
  return (await root.get("/v1/sys/leases/lookup/ssh/creds/ending?scan=true&limit=1")).status !== 404;
}
