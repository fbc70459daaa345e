// Lists the services whose `use/NAME` path the caller may update.
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { type Service, services } from "../services/service.ts";

export const usePathOf = ({ path }: BrokerMount, service: string): string => `${path}use/${service}`;

export async function usableServices(
  mount: BrokerMount,
  cachedStorage: ReadStorageView,
  caller: Pick<SubRequests, "may">,
): Promise<[name: string, service: Service][]> {
  const names = (await services.list(cachedStorage)).filter((name) =>
    caller.may("update", usePathOf(mount, name)),
  );
  return names.flatMap((name) => {
    const service = services.find(cachedStorage, name);
    return service ? [[name, service] as [string, Service]] : [];
  });
}
