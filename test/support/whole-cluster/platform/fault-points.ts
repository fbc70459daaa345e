// The methods of the server at which a story can make a thread crash. This file is part of the bundle
// (program.ts), and wraps them there, so a real server has no trace of it.
import { LeaderRequests } from "#apps/server/request/leader-requests.ts";
import { Pipeline } from "#core/pipeline/pipeline.ts";
import { KeyRotation } from "#core/sealing/key-rotation.ts";
import { TokenRevocation } from "#core/tokens/token-revocation.ts";
import { VaultApi } from "#http-api/vault-api.ts";
import { DEFAULT_LOG_LIMITS } from "#storage/log/log-limits.ts";
import { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import { DEFAULT_CHECKPOINT_LIMITS } from "#storage/replicated/state/checkpoints.ts";

export type FaultPoint =
  "handler" | "standby read" | "response" | "proposal" | "revocation" | "periodic task";

/** @param subject says what the code works on @returns whether the thread has ended */
declare const simulated: { stopsAt(point: FaultPoint, subject: unknown): boolean };

const KIB = 1024;

// A run writes little, and must still fill segments, discard them, and leave a lagging node without them.
Object.assign(DEFAULT_LOG_LIMITS, { segmentBytes: 128 * KIB, entryBytes: 96 * KIB, snapshotBytes: 8 * KIB });
Object.assign(DEFAULT_CHECKPOINT_LIMITS, {
  checkpointBytes: 48 * KIB,
  trailingBytes: KIB,
  laggingBytes: KIB,
});

/** An ended thread must not run its `finally` blocks, so the method's promise never settles. */
function never(): Promise<never> {
  return new Promise(() => {});
}

function stopBefore<Name extends string, Args extends unknown[]>(
  methods: Record<Name, (...args: Args) => unknown>,
  name: Name,
  stops: (...args: Args) => boolean,
): void {
  const method = methods[name];
  methods[name] = function (this: unknown, ...args) {
    return stops(...args) ? never() : method.apply(this, args);
  };
}

stopBefore(LeaderRequests.prototype, "serve", ({ path }) => simulated.stopsAt("handler", path));
stopBefore(Pipeline.prototype, "readAsFollower", ({ path }) => simulated.stopsAt("standby read", path));
stopBefore(KeyRotation.prototype, "check", () => simulated.stopsAt("periodic task", "key rotation"));
stopBefore(TokenRevocation.prototype, "begin", (_, { metadata }) =>
  simulated.stopsAt("revocation", metadata?.fault),
);
stopBefore(
  ReplicatedNode.prototype,
  "submit",
  (...[, proposals]: Parameters<ReplicatedNode<never>["submit"]>) =>
    simulated.stopsAt("proposal", (proposals?.byteLength ?? 0) > 50_000 && "large"),
);

const { respond } = VaultApi.prototype;
VaultApi.prototype.respond = function (exchange, ...rest) {
  const response = respond.call(this, exchange, ...rest);
  return response instanceof Promise
    ? response.then((done) => (simulated.stopsAt("response", exchange.incoming.url) ? never() : done))
    : response;
};
