// Reads cloud storage with the old server's credentials or the operator's.
import { setTimeout as delay } from "node:timers/promises";
import { CloudAccount, type CredentialSource } from "#integrations/clouds/cloud-account.ts";
import { type CloudContext, isAbsent, type ServiceCall } from "#integrations/clouds/service-call.ts";
import { whileThrottled } from "#integrations/clouds/while-throttled.ts";
import { MountEgress } from "#integrations/egress/mount-egress.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { EgressExchangeResponse } from "#sdk/logical/egress.ts";
import type { StorageAccess } from "./storage-settings.ts";

const TIMEOUT_MS = 60_000;
/** Allows for throttling on a table with little capacity. */
const PATIENCE_MS = 300_000;

export class CloudService<Credentials> implements Disposable {
  readonly #egress: MountEgress;
  readonly #context: CloudContext;
  readonly #account: CloudAccount<Credentials>;

  constructor(
    { environment }: StorageAccess,
    source: (context: CloudContext) => CredentialSource<Credentials>,
  ) {
    this.#egress = new MountEgress({ proxy: proxyOfEnvironment(environment), timeoutMs: TIMEOUT_MS });
    this.#context = { egress: this.#egress, pause: (ms) => delay(ms), wallMs: () => Date.now() };
    this.#account = new CloudAccount(source(this.#context), this.#context);
  }

  /** @throws ServiceRejection, EgressError, CredentialError */
  async call(callWith: (credentials: Credentials) => ServiceCall): Promise<Uint8Array> {
    return (await this.exchange(callWith)).bytes;
  }

  /** As `call`, with the response's headers. */
  async exchange(callWith: (credentials: Credentials) => ServiceCall): Promise<EgressExchangeResponse> {
    const repetition = { pause: this.#context.pause, patienceMs: PATIENCE_MS, isClosed: () => false };
    return await whileThrottled(repetition, () => this.#account.call(callWith));
  }

  /** `undefined`: not found. @throws as `call` */
  async callUnlessAbsent(
    callWith: (credentials: Credentials) => ServiceCall,
  ): Promise<Uint8Array | undefined> {
    try {
      return await this.call(callWith);
    } catch (error) {
      if (isAbsent(error)) return undefined;
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#account.close();
    this.#egress.close();
  }
}
