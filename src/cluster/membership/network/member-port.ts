// The port on which members call a node's request threads: forwarded requests and transfers of the state.
// Other nodes can call nothing here.
import { Server } from "@grpc/grpc-js";
import { withWideWindows } from "#raft/grpc/wire/receive-window.ts";
import type { NodeCredentials } from "./node-credentials.ts";
import type { PinnedListenerOptions } from "./pinned-listener.ts";
import { PinnedListener } from "./pinned-listener.ts";

export interface MemberService {
  addTo(server: Server): void;
}

export interface MemberPortOptions
  extends Pick<PinnedListenerOptions, "address" | "credentials" | "memberOf" | "clock" | "rejected"> {
  readonly services: readonly MemberService[];
  readonly maxMessageBytes: number;
}

export class MemberPort {
  readonly #listener: PinnedListener;

  constructor(options: MemberPortOptions) {
    const members = withWideWindows(
      new Server({
        "grpc.max_receive_message_length": options.maxMessageBytes,
        "grpc.enable_channelz": 0,
      }),
    );
    for (const service of options.services) service.addTo(members);
    this.#listener = new PinnedListener({
      ...options,
      isShared: true,
      services: { members, strangers: undefined },
    });
  }

  /** @returns the port */
  listen(): Promise<number> {
    return this.#listener.listen();
  }

  /** Called when the membership has changed. */
  rejudge(): void {
    this.#listener.rejudge();
  }

  setCredentials(credentials: NodeCredentials): void {
    this.#listener.setCredentials(credentials);
  }

  close(): Promise<void> {
    return this.#listener.close();
  }
}
