import dns from "node:dns";
import { syncBuiltinESMExports } from "node:module";

/** The system's resolver may use a Unix socket, which would lead out of the namespace. */
export function resolveToLoopback(): void {
  const { lookup } = dns;
  dns.lookup = ((name: string, ...rest: unknown[]) =>
    Reflect.apply(lookup, dns, [/^[\d.]+$/.test(name) ? name : "127.0.0.1", ...rest])) as typeof lookup;
  syncBuiltinESMExports();
}
