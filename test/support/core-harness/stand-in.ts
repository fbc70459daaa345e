// The way out for engines that call a cloud at its own addresses: the test's server stands in for them, and nothing else is reached.
import type { Egress } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "./connect-only-to.ts";

/** @param origins of the cloud, such as `https://management.azure.com`. @param address of the test's server, which gets their hosts as first part of the path */
export function standIn(origins: readonly string[], address: string): Egress {
  const own = connectOnlyTo([address]);
  const moved = (url: string) => {
    const { origin, host, pathname, search } = new URL(url);
    return origins.includes(origin) ? `${address}/${host}${pathname}${search}` : url;
  };
  const here = <R extends { url: string; namedBy?: string | undefined }>(request: R): R => ({
    ...request,
    url: moved(request.url),
    ...(request.namedBy && { namedBy: moved(request.namedBy) }),
  });
  return {
    ...own,
    request: (request) => own.request(here(request)),
    exchange: (request) => own.exchange(here(request)),
  };
}
