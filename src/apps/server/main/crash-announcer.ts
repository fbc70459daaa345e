// Keeps what the main thread needs to tell the other members of a crash, since the thread or the files that
// hold it may be gone by then.

import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import type { ClusterView } from "#cluster/membership/cluster-view.ts";
import { type NodeCredentials, openCredentials } from "#cluster/membership/network/node-credentials.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import { RunningWork } from "#core/jobs/running-work.ts";
import { encodeMarks } from "#core/jobs/work-report.ts";
import { systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { sendCrashNotice } from "./crash-notice.ts";

interface CrashAnnouncerOptions {
  readonly dataDirectory: string;
  readonly record: Pick<NodeRecord, "incarnation" | "nodeId">;
  readonly memory: Pick<SharedMemory, "crashes" | "runningWork">;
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

  /**
   * Resolves when this node's connections may close. Never rejects.
   * @param hasTasks whether the failed thread is the one that runs the leader's tasks
   */
  announce(hasTasks: boolean): Promise<void> {
    this.#announced ??= this.#announce(hasTasks);
    return this.#announced;
  }

  async #announce(hasTasks: boolean): Promise<void> {
    const { record, memory } = this.#options;
    const [self, credentials] = [record.incarnation, this.#credentials];
    // This node's remaining threads must not pass the request on either.
    new CrashReports(memory.crashes).add(self);
    const work = encodeMarks(hasTasks ? RunningWork.read(memory.runningWork) : []);
    if (credentials)
      await sendCrashNotice({ self, view: this.#view, credentials, work, wallMs: systemClock.wallMs() });
  }
}
