// The agent's credential broker proxy, which uses the agent's token.
import { readFileSync } from "node:fs";
import { BrokerProxy } from "#apps/broker/broker-proxy.ts";
import { VaultCluster } from "#apps/broker/cluster/vault-cluster.ts";
import { Origins } from "#apps/broker/origin/origins.ts";
import type { Logger } from "#lib/base/logger.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { readTlsFiles } from "#lib/http/tls-options.ts";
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

  /** @throws the system's error for files that cannot be read */
  constructor({ settings, client, onDenied, logger }: BrokerListenerOptions) {
    const { place, mount, otherHosts, caFile, tls } = settings;
    this.#settings = settings;
    this.address = `${tls ? "https" : "http"}://${place.host.includes(":") ? `[${place.host}]` : place.host}:${place.port}`;
    this.#origins = new Origins({
      furtherCa: caFile === undefined ? "" : readFileSync(caFile, "utf8"),
      proxy: proxyOfEnvironment(process.env),
    });
    this.#proxy = new BrokerProxy({
      ...place,
      tls: tls && readTlsFiles(tls),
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
      if (tls !== undefined) this.#proxy.setTls(readTlsFiles(tls));
    } finally {
      // An invalid certificate must not keep a removed CA trusted.
      if (caFile !== undefined) this.#origins.trust(readFileSync(caFile, "utf8"));
    }
  }

  async close(): Promise<void> {
    await this.#proxy.close();
    this.#origins.close();
  }
}
