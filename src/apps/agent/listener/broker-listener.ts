// The agent's credential broker proxy, which uses the agent's token.
import { readFileSync } from "node:fs";
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import type { Logger } from "#lib/base/logger.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { readTlsFiles, type TlsOptions } from "#lib/http/tls-options.ts";
import type { BrokerSettings } from "../settings/broker.ts";

export interface BrokerListenerOptions {
  readonly settings: BrokerSettings;
  /** With the agent's token. */
  readonly client: () => VaultClient;
  /** Called when the cluster denies the agent's token. */
  readonly onDenied: () => void;
  readonly logger: Logger;
}

export class BrokerListener {
  readonly address: string;
  readonly #settings: BrokerSettings;
  readonly #origins: Origins;
  readonly #proxy: BrokerProxy;
  #tls: TlsOptions | undefined;
  #furtherCa: string;

  /**
   * @param closed a listener with the same settings, whose certificates are used instead of the files
   * @throws the system's error for files that cannot be read
   */
  constructor({ settings, client, onDenied, logger }: BrokerListenerOptions, closed?: BrokerListener) {
    const { place, mount, otherHosts, caFile, tls } = settings;
    this.#settings = settings;
    this.address = `${tls ? "https" : "http"}://${place.host.includes(":") ? `[${place.host}]` : place.host}:${place.port}`;
    this.#tls = closed ? closed.#tls : tls && readTlsFiles(tls);
    this.#furtherCa = closed ? closed.#furtherCa : readCa(caFile);
    this.#origins = new Origins({ furtherCa: this.#furtherCa, proxy: proxyOfEnvironment(process.env) });
    this.#proxy = new BrokerProxy({
      ...place,
      tls: this.#tls,
      cluster: new VaultCluster({ client, mount, onDenied }),
      origins: this.#origins,
      otherHosts,
      logger,
    });
  }

  async listen(): Promise<void> {
    await this.#proxy.listen();
  }

  /** Also reloads `ca_file`. @throws like the constructor; the old certificate is kept then */
  renewCertificate(): void {
    const { tls, caFile } = this.#settings;
    try {
      const renewed = tls && readTlsFiles(tls);
      if (renewed !== undefined) this.#proxy.setTls(renewed);
      this.#tls = renewed;
    } finally {
      // An invalid certificate must not keep a removed CA trusted.
      this.#furtherCa = readCa(caFile);
      this.#origins.trust(this.#furtherCa);
    }
  }

  async close(): Promise<void> {
    await this.#proxy.close();
    this.#origins.close();
  }
}

function readCa(path: string | undefined): string {
  return path === undefined ? "" : readFileSync(path, "utf8");
}
