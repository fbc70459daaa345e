// Calls of clouds have real connections in tests, and do not wait between attempts. The addresses are the settings': always
// those of a fake on this machine.
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";

export function cloudContext(wallMs: () => number = () => Date.now()): CloudContext {
  return { egress: new MountEgress(), pause: async () => {}, wallMs };
}
