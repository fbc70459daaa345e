// Lists the services whose `use/NAME` path the caller may update, and that its token selects.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { BrokerMount } from "../broker-mount.ts";
import { type Service, serviceSettings, services } from "../services/service.ts";
import { selectionOf } from "./use.ts";

export const usePathOf = ({ path }: BrokerMount, service: string): string => `${path}use/${service}`;

/** Proxies request all of an application's services every few seconds, in one response. */
const MAX_TOTAL_MIB = 8;

/**
 * @param selected names; empty: all @throws VaultError invalid_request if their settings are too large in
 * total
 */
export async function usableServices(
  mount: BrokerMount,
  cachedStorage: ReadStorageView,
  caller: Pick<SubRequests, "may" | "caller">,
  selected: readonly string[] = [],
): Promise<[name: string, service: Service][]> {
  const usable: [string, Service][] = [];
  const pause = timeSlices();
  const wanted = new Set(selected);
  const isSelected = selectionOf(caller.caller);
  let length = 0;
  for (const name of await services.list(cachedStorage)) {
    if (!isSelected(name) || (wanted.size > 0 && !wanted.has(name))) continue;
    await pause();
    const service = caller.may("update", usePathOf(mount, name)) && services.find(cachedStorage, name);
    if (!service) continue;
    length += JSON.stringify(serviceSettings.describe(service)).length;
    if (length > MAX_TOTAL_MIB * 2 ** 20)
      throwInvalid(
        `the services that this token may use exceed ${MAX_TOTAL_MIB} MiB: select fewer, shorten their rules, or use several mounts`,
      );
    usable.push([name, service]);
  }
  return usable;
}
