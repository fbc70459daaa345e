// etcd with little room: it is full when its database has the size of its quota, and takes no writes until a user has made room and
// disarmed the alarm (https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota).
import { KeyValueServer } from "../../databases/key-value-stores.ts";
import type { StoreServer } from "./store-server.ts";

const QUOTA_BYTES = 32 * 1024 * 1024;
const PIECE = "x".repeat(1024 * 1024);
const AT_ONCE = 8;
const FIRST = "filler/";
const LAST = "filler0";

interface EtcdResponse {
  readonly header?: { readonly revision?: string };
  /** Of a rejection. */
  readonly code?: number;
  readonly alarms?: readonly object[];
}

export async function limitedEtcd(storage: StoreServer["storage"]): Promise<StoreServer> {
  const server = await KeyValueServer.etcd(
    `--quota-backend-bytes=${QUOTA_BYTES}`,
    "--auto-compaction-mode=periodic",
    "--auto-compaction-retention=1m",
  );
  const ask = async (call: string, body: object): Promise<EtcdResponse> => {
    const response = await fetch(`${server.address}/v3/${call}`, {
      method: "POST",
      body: JSON.stringify(body),
    });
    return (await response.json()) as EtcdResponse;
  };
  return {
    port: server.port,
    storage,
    kill: () => server.kill(),
    startAgain: () => server.startAgain(),
    fill: async () => {
      for (let round = 0, isFull = false; !isFull; round++) {
        const keys = Array.from({ length: AT_ONCE }, (_, at) => btoa(`${FIRST}${round}.${at}`));
        const responses = await Promise.all(keys.map((key) => ask("kv/put", { key, value: btoa(PIECE) })));
        isFull = responses.some(({ code }) => code !== undefined);
      }
    },
    clear: async () => {
      const { header } = await ask("kv/deleterange", { key: btoa(FIRST), range_end: btoa(LAST) });
      await ask("kv/compaction", { revision: header?.revision, physical: true });
      await ask("maintenance/defragment", {});
      const { alarms = [] } = await ask("maintenance/alarm", { action: "GET" });
      for (const alarm of alarms) await ask("maintenance/alarm", { ...alarm, action: "DEACTIVATE" });
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
