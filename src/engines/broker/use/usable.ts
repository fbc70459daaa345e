// Which services somebody may use: those whose `use/NAME` his policies let him update.
import type { OtherPaths } from "#sdk/logical/other-paths.ts";
import type { ReadView } from "#sdk/logical/view.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { type Service, services } from "../services/service.ts";

export const usePathOf = ({ path }: BrokerMount, service: string): string => `${path}use/${service}`;

export async function usableServices(
  mount: BrokerMount,
  settings: ReadView,
  his: Pick<OtherPaths, "may">,
): Promise<[name: string, service: Service][]> {
  const names = (await services.list(settings)).filter((name) => his.may("update", usePathOf(mount, name)));
  return names.flatMap((name) => {
    const service = services.find(settings, name);
    return service ? [[name, service] as [string, Service]] : [];
  });
}
