// What seals and stores at clouds need of this process to obtain credentials.

import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { MountOutside } from "#integrations/egress/mount-outside.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { pause, systemClock } from "./system-clock.ts";

export function cloudContext(): CloudContext {
  return {
    outside: new MountOutside({ proxy: proxyOfEnvironment(process.env) }),
    pause,
    wallMs: () => systemClock.wallMs(),
  };
}
