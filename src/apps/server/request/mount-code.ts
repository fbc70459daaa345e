// Server code that only mounts of one type need. It loads with their engine, because an upgrade can replace
// the files of a running server. Node caches a resolved import per importing file, so import it only here.
import type { ListedEngine } from "#core/model/engine-catalog.ts";

const kmipPorts = () => import("./kmip/mount-listeners.ts");
const kmipClients = () => import("./kmip/serve-clients.ts");

export const mountCode = {
  kmip: async () => {
    const [ports, clients] = await Promise.all([kmipPorts(), kmipClients()]);
    return { ...ports, ...clients };
  },
  pki: () => import("#engines/pki/next-expirations.ts"),
  plugin: () => import("#plugins/mount/rollback.ts"),
};

export function withMountCode(engine: ListedEngine): ListedEngine {
  const byType: Readonly<Record<string, () => Promise<unknown>>> = mountCode;
  return {
    ...engine,
    load: () => {
      // The first use of the code reports a failure.
      byType[engine.type]?.().catch(() => {});
      return engine.load();
    },
  };
}
