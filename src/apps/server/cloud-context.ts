// The context in which cloud seals and storage backends obtain credentials.
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { pause, systemClock } from "./system-clock.ts";

export function cloudContext(): CloudContext {
  return {
    egress: new MountEgress({ proxy: proxyOfEnvironment(process.env) }),
    pause,
    wallMs: () => systemClock.wallMs(),
  };
}
