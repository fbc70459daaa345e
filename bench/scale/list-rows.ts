// The CPU time of large lists, on this checkout and on another server in turns.
import { requestOf } from "../beside/beside-requests.ts";
import { Load } from "../load/load.ts";
import { processMicros } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import { median, type Row } from "../report/report.ts";
import { addNamespaces } from "./add-namespaces.ts";

const ROUNDS = 5;
const CONNECTIONS = 64;
const LIST_TIMEOUT_MS = 120_000;
/** OpenBao needs too long to create all the namespaces of the other rows. */
const MAX_NAMESPACES = 230;

interface List {
  readonly name: string;
  readonly path: string;
  readonly expectedKeys: number;
  /** Requests per round. */
  readonly repeats: number;
}

export async function listRows(
  ours: VaultCluster,
  theirs: VaultCluster | undefined,
  plan: { readonly tokens: number; readonly namespaces: number },
): Promise<Row[]> {
  const { tokens } = plan;
  const namespaces = Math.min(plan.namespaces, MAX_NAMESPACES);
  const servers = theirs ? [ours, theirs] : [ours];
  for (const server of servers) await fill(server, tokens, namespaces);
  const leases = "sys/leases/lookup/auth/token/create";
  const lists: List[] = [
    { name: `list ${namespaces} namespaces`, path: "sys/namespaces", expectedKeys: namespaces, repeats: 50 },
    { name: `list ${tokens} accessors`, path: "auth/token/accessors", expectedKeys: tokens, repeats: 1 },
    { name: `list ${tokens} token leases`, path: leases, expectedKeys: tokens, repeats: 1 },
  ];
  const rows: Row[] = [];
  for (const list of lists) {
    const rounds = servers.map((): number[] => []);
    for (let round = 0; round < ROUNDS; round++) {
      for (const [at, server] of servers.entries()) rounds[at]?.push(await cpuMsOf(server, list));
    }
    const [cpuMs = Number.NaN, theirCpuMs] = rounds.map(median);
    const compared = theirCpuMs === undefined ? {} : { ratio: cpuMs / theirCpuMs, theirCpuMs };
    rows.push({ name: list.name, figures: { cpuMs, ...compared } });
  }
  return rows;
}

async function fill(server: VaultCluster, tokens: number, namespaces: number): Promise<void> {
  using root = server.root;
  await addNamespaces(root, namespaces);
  console.error(`creating ${tokens} tokens`);
  const body = JSON.stringify({ ttl: "24h", policies: ["app"] });
  const request = { ...requestOf("token create", server.rootToken), body };
  using load = await Load.open({ target: server.target, connections: CONNECTIONS, request, keys: 1 });
  await load.responses(tokens);
}

async function cpuMsOf(server: VaultCluster, { path, expectedKeys, repeats }: List): Promise<number> {
  using root = server.root.with({ timeoutMs: LIST_TIMEOUT_MS });
  const before = processMicros(server.pids);
  for (let count = 0; count < repeats; count++) {
    const { keys } = (await root.get(`/v1/${path}?list=true`)).expect(200).json.data;
    if (keys.length < expectedKeys) throw new Error(`${path} lists ${keys.length} of ${expectedKeys} keys`);
  }
  return (processMicros(server.pids) - before) / repeats / 1000;
}
