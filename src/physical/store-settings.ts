import type { CloudContext } from "#integrations/clouds/service-call.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { ProxySettings } from "#lib/client/proxy-settings.ts";

/** The settings as they are copied to another thread, with secrets as strings. */
export type Revealed<T> = T extends Secret
  ? string
  : T extends string | number | boolean | undefined | readonly string[]
    ? T
    : { readonly [K in keyof T]: Revealed<T[K]> };

export interface StoreAccess {
  readonly isReadOnly: boolean;
  /** For cloud stores, which need credentials. */
  readonly context: CloudContext;
  /** For stores that use HTTP. */
  readonly proxy: ProxySettings;
  readonly warn: (message: string) => void;
}
