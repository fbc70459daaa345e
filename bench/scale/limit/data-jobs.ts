// Jobs whose cost grows with the stored data. Each runs at a tenth of its size first.
import { fillKv } from "../../kv/fill-kv.ts";
import { Load } from "../../load/load.ts";
import type { VaultCluster } from "../../process/vault-cluster.ts";
import { type Figures, type JobRun, routeOf, type Way, watchJob } from "./watch-job.ts";

const CONNECTIONS = 256;

async function post({ target, rootToken: token }: VaultCluster, path: string, body: object, keys: number) {
  console.error(`sending ${keys} requests to ${path}`);
  const request = { method: "POST", path: `/v1/${path}`, body: JSON.stringify(body), token } as const;
  using load = await Load.open({ target, connections: Math.min(CONNECTIONS, keys), request, keys });
  await load.each();
}

function read(run: JobRun, way: Way, path: string, atOnce: number): Promise<Figures> {
  const { client, headers } = routeOf(run.cluster, way);
  return watchJob(run, async () => {
    using reader = client();
    const reads = Array.from({ length: atOnce }, () => reader.send({ method: "GET", path, headers }));
    const sizes = (await Promise.all(reads)).map((response) => response.expect(200).bytes.length);
    return { responseMiB: sizes.reduce((sum, size) => sum + size) / 2 ** 20 };
  });
}

function sizesOf(full: number, { scale }: JobRun): [number, number] {
  const tenth = Math.ceil((full * scale) / 10);
  return [tenth, 10 * tenth];
}

export async function listEntities(run: JobRun): Promise<void> {
  const { cluster, ways } = run;
  using root = cluster.root;
  (await root.put("/v1/sys/auth/jwt", { type: "jwt" })).expect(200, 204);
  const mount_accessor = (await root.get("/v1/sys/auth")).expect(200).data["jwt/"].accessor;
  const add = (count: number) =>
    post(
      cluster,
      "identity/entity-alias",
      { mount_accessor, name: `repo:example/service:${count}-{n}` },
      count,
    );
  const list = (way: Way, atOnce: number) => read(run, way, "/v1/identity/entity/name?list=true", atOnce);
  const [tenth, full] = sizesOf(100_000, run);
  await add(tenth);
  const small = await Array.fromAsync(ways, (way) => list(way, 1));
  await add(full - tenth);
  for (const [at, way] of ways.entries()) {
    run.record(`list ${full} entities, ${way}`, await list(way, 1), small[at]);
    run.record(`two such lists at once, ${way}`, await list(way, 2));
  }
}

export async function readOpenApi(run: JobRun): Promise<void> {
  const { cluster } = run;
  const [, mounts] = sizesOf(200, run);
  await post(cluster, "sys/mounts/pki-{n}", { type: "pki" }, mounts / 2);
  await post(cluster, "sys/mounts/kv-{n}", { type: "kv", options: { version: "2" } }, mounts / 2);
  const readAll = (way: Way, atOnce: number) => read(run, way, "/v1/sys/internal/specs/openapi", atOnce);
  for (const way of run.ways) {
    run.record(`OpenAPI of ${mounts} mounts, ${way}`, await readAll(way, 1));
    run.record(`three such reads at once, ${way}`, await readAll(way, 3));
  }
}

/** A standby forwards every write, so there are only two ways. */
async function deleteBothSizes(
  run: JobRun,
  job: { name: string; full: number; fill(count: number): Promise<void>; method: string; path: string },
): Promise<void> {
  const { cluster } = run;
  for (const way of new Set(run.ways.map((one) => (one === "leader" ? one : "standby")))) {
    using client = routeOf(cluster, way).client();
    const sizes = sizesOf(job.full, run);
    const [tenth, full = {}] = await Array.fromAsync(sizes, async (count) => {
      await job.fill(count);
      return await watchJob(run, async () => {
        (await client.send(job)).expect(200, 204);
        return {};
      });
    });
    run.record(`${job.name}: ${sizes[1]}, ${way}`, full, tenth);
  }
}

export async function revokeTokens(run: JobRun): Promise<void> {
  using root = run.cluster.root;
  (await root.put("/v1/auth/token/roles/job", { orphan: true })).expect(200, 204);
  await deleteBothSizes(run, {
    name: "revoke tokens by prefix",
    full: 10_000,
    fill: (count) =>
      post(run.cluster, "auth/token/create/job", { policies: ["app"], display_name: "{n}" }, count),
    method: "PUT",
    path: "/v1/sys/leases/revoke-prefix/auth/token/create/job",
  });
}

export function disableKv(run: JobRun): Promise<void> {
  const { cluster } = run;
  return deleteBothSizes(run, {
    name: "disable a mount with secrets",
    full: 200_000,
    async fill(keys) {
      using root = cluster.root;
      if (!(await root.get("/v1/sys/mounts")).expect(200).data["v2/"])
        (await root.put("/v1/sys/mounts/v2", { type: "kv", options: { version: "2" } })).expect(200, 204);
      await fillKv({ target: cluster.target, token: cluster.token, keys, rows: ["kv2 write"] });
    },
    method: "DELETE",
    path: "/v1/sys/mounts/v2",
  });
}
