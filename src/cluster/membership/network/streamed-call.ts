// One gRPC call with a streamed response, on a connection of its own, read no faster than it is consumed.
import type { TLSSocket } from "node:tls";
import { GRPC_OK, GrpcSession } from "#raft/grpc/wire/grpc-session.ts";

export interface StreamedCall {
  /** Closed when the call ends. */
  readonly socket: TLSSocket;
  readonly path: string;
  readonly request: Uint8Array;
  readonly maxMessageBytes: number;
  /** The call fails after this long without a message. */
  readonly silenceMs: number;
  readonly signal?: AbortSignal;
  readonly errorOf: (reason: string) => Error;
}

/** @throws the result of `errorOf`, unless the member ends the call with success */
export async function* messagesOf(options: StreamedCall): AsyncGenerator<Uint8Array> {
  const { socket, path, request, maxMessageBytes, silenceMs, signal, errorOf } = options;
  const messages: Uint8Array[] = [];
  let outcome: Error | "ended" | undefined;
  let wake: () => void = () => {};
  const end = (reason: string | undefined): void => {
    outcome ??= reason === undefined ? "ended" : errorOf(reason);
    wake();
    session.destroy();
  };
  const session = new GrpcSession({ socket, maxMessageBytes, onClose: () => end("the connection closed") });
  const abort = (): void => end("it was canceled");
  signal?.addEventListener("abort", abort);
  const call = session.call(path, {
    onMessage: (bytes) => {
      messages.push(bytes);
      call.pause();
      wake();
    },
    onEnd: ({ code, message }) => end(code === GRPC_OK ? undefined : message),
  });
  call.send(request);
  call.end();
  try {
    for (;;) {
      const message = messages.shift();
      if (message !== undefined) yield message;
      else if (outcome === "ended") return;
      else if (outcome !== undefined) throw outcome;
      else {
        const woken = Promise.withResolvers<void>();
        wake = woken.resolve;
        using _late = setTimeout(() => end("the sender stopped sending"), silenceMs);
        call.resume();
        await woken.promise;
      }
    }
  } finally {
    signal?.removeEventListener("abort", abort);
    session.destroy();
  }
}
