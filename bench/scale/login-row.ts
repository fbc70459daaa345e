// Whether logins get more expensive while their tokens keep expiring, which leaves deleted records behind.
import { Load } from "../load/load.ts";
import { processMicros } from "../process/usage.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import { median, type Row } from "../report/report.ts";

const PERIODS = 10;
const CONNECTIONS = 128;
const TOKENS = "/v1/sys/leases/lookup/auth/approle/login?list=true";

export async function loginsWithShortTtls(node: VaultCluster, logins: number): Promise<Row> {
  using root = node.root;
  const role = "/v1/auth/approle/role/app";
  (await root.put("/v1/sys/auth/approle", { type: "approle" })).expect(200, 204);
  (await root.put(role, { token_ttl: "1s", token_policies: "app" })).expect(200, 204);
  const { role_id } = (await root.get(`${role}/role-id`)).expect(200).data;
  const { secret_id } = (await root.put(`${role}/secret-id`, {})).expect(200).data;
  const body = JSON.stringify({ role_id, secret_id });
  const request = { method: "POST", path: "/v1/auth/approle/login", body } as const;
  using load = await Load.open({ target: node.target, connections: CONNECTIONS, request, keys: 1 });
  const count = Math.ceil(logins / PERIODS);
  const micros = await Array.fromAsync({ length: PERIODS }, async (_, period) => {
    const before = processMicros(node.pids);
    await load.responses(count);
    const each = (processMicros(node.pids) - before) / count;
    console.error(`${(period + 1) * count} logins: ${Math.round(each)} µs each`);
    return each;
  });
  const left = await root.get(TOKENS);
  const tokensLeft: number = left.expect(200, 404).status === 200 ? left.data.keys.length : 0;
  // The first period includes compilation.
  const [earlyUs, lateUs] = [median(micros.slice(1, 4)), median(micros.slice(-3))];
  return {
    name: `CPU time of the last of ${logins} logins and their expiry, relative to early ones`,
    figures: { ratio: lateUs / earlyUs, earlyUs, lateUs, tokensLeft },
  };
}
