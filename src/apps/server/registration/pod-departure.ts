// A pod that its StatefulSet no longer has stays until the leader has removed it. It then sets its data
// aside, so that a later pod can join from the same volume.
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { isBeyondReplicas, type StatefulSetSize } from "#cluster/membership/autopilot/scale-down-plan.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { RunningServer } from "../main/running-server.ts";
import { pause as systemPause } from "../system-clock.ts";
import { sizeReader } from "./stateful-set.ts";

export interface PodDepartureOptions {
  readonly podName: string;
  readonly readSize: () => Promise<StatefulSetSize>;
  readonly dataDirectory: string;
  /** `clusterId` is `undefined` until the node belongs to a cluster. */
  readonly node: () => { clusterId: string | undefined; isRemoved: boolean; isUnsealed: boolean };
  readonly pause: Pause;
  readonly logger: Logger;
}

/** With the preStop hook, a leader's handover and the longest drain, this fits into the grace period. */
const REMOVAL_MS = 14_000;
const POLL_MS = 100;
const REJOIN_POLL_MS = 2000;
const NODE_FILE = "node.json";
/** Other files, such as an audit log, are not the member's. */
const MEMBER_DATA = /^(log|state|state-\d+|state\.json|routes\.json|node\.pem)$/;

export class PodDeparture {
  readonly #options: PodDepartureOptions;

  constructor(options: PodDepartureOptions) {
    this.#options = options;
  }

  /** @param stop stops the server, and calls its argument when only Raft still runs */
  async around(stop: (whileMember: () => Promise<void>) => Promise<void>): Promise<void> {
    const { podName, readSize, node } = this.#options;
    const isDeparting = readSize().then(
      (size) => node().clusterId !== undefined && isBeyondReplicas(podName, size),
      () => false,
    );
    await stop(async () => {
      if (await isDeparting) await this.#untilRemoved();
    });
    // A pod that an operator removed while the StatefulSet keeps it must not rejoin on restart.
    if (await isDeparting) await this.#setDataAside();
  }

  /** The cluster may need this node's vote to commit the change. */
  async #untilRemoved(): Promise<void> {
    const { node, pause, logger } = this.#options;
    logger.info("the StatefulSet was scaled down: waiting for the leader to remove this member");
    for (let waitedMs = 0; !node().isRemoved && waitedMs < REMOVAL_MS; waitedMs += POLL_MS)
      await pause(POLL_MS);
    if (!node().isRemoved) logger.warn("this member was not removed in time: check operator raft list-peers");
  }

  async #setDataAside(): Promise<void> {
    const { node, dataDirectory, logger } = this.#options;
    const { clusterId, isRemoved } = node();
    if (!isRemoved || clusterId === undefined) return;
    const directory = this.#formerData(clusterId);
    await rm(directory, { recursive: true, force: true });
    await mkdir(directory);
    const names = (await readdir(dataDirectory)).filter((name) => MEMBER_DATA.test(name));
    // The node file goes last: after a crash, it still marks the rest as the data of a removed member.
    for (const name of [...names, NODE_FILE]) await rename(join(dataDirectory, name), join(directory, name));
    logger.info("left the cluster: a new pod can join from this volume", { former_data: directory });
  }

  /** Deletes the data that an earlier pod set aside, once this node has the same cluster's. Never rejects. */
  async deleteFormerData(signal: AbortSignal): Promise<void> {
    const { node, pause, logger } = this.#options;
    while (!signal.aborted && !node().isUnsealed) await pause(REJOIN_POLL_MS, signal);
    const { clusterId } = node();
    if (signal.aborted || clusterId === undefined) return;
    await rm(this.#formerData(clusterId), { recursive: true, force: true }).catch((error: unknown) =>
      logger.warn("could not delete the data of a former member", { error: String(error) }),
    );
  }

  #formerData(clusterId: string): string {
    return join(this.#options.dataDirectory, `former-member-${clusterId}`);
  }
}

/** @returns `undefined` unless the members follow a StatefulSet */
export function podDeparture(
  { cluster: { membership }, status }: RunningServer,
  { config, ...options }: Pick<PodDepartureOptions, "dataDirectory" | "logger"> & { config: ServerConfig },
): PodDeparture | undefined {
  const settings = config.serviceRegistration;
  const readSize = sizeReader(settings);
  if (settings === undefined || readSize === undefined) return undefined;
  const node = () => ({
    clusterId: membership.clusterId,
    isRemoved: membership.isRemoved,
    isUnsealed: status.get("unsealed") === 1,
  });
  return new PodDeparture({ ...options, podName: settings.podName, readSize, node, pause: systemPause });
}
