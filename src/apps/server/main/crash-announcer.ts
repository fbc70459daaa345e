// Keeps what the main thread needs to tell the other members of a crash, since the thread or the files that
// hold it may be gone by then.

import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import type { ClusterView } from "#cluster/membership/cluster-view.ts";
import { type NodeCredentials, openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import { systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { sendCrashNotice } from "./crash-notice.ts";

interface CrashAnnouncerOptions {
  readonly dataDirectory: string;
  readonly record: Pick<NodeRecord, "incarnation" | "nodeId">;
  readonly memory: Pick<SharedMemory, "crashes">;
}

export class CrashAnnouncer {
  #view: ClusterView = { ids: undefined, members: [] };
  readonly #options: CrashAnnouncerOptions;
  #credentials: NodeCredentials | undefined;
  #announced: Promise<void> | undefined;

  constructor(options: CrashAnnouncerOptions) {
    this.#options = options;
  }

  setView(view: ClusterView): void {
    this.#view = view;
  }

  /** Call at the start, and after each change of the node's certificate. */
  async readCredentials(): Promise<void> {
    const { dataDirectory, record } = this.#options;
    this.#credentials = await openCredentials(dataDirectory, record.nodeId);
  }

  /** Resolves when this node's connections may close. Never rejects. */
  announce(): Promise<void> {
    this.#announced ??= this.#announce();
    return this.#announced;
  }

  async #announce(): Promise<void> {
    const { record, memory } = this.#options;
    const [self, credentials] = [record.incarnation, this.#credentials];
    // This node's remaining threads must not pass the request on either.
    new CrashReports(memory.crashes).add(self);
    if (credentials)
      await sendCrashNotice({ self, view: this.#view, credentials, wallMs: systemClock.wallMs() });
  }
}
