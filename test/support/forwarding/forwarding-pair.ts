// Two members over real TLS: one forwards, the other serves.
import { Duplex } from "node:stream";
import { Server } from "@grpc/grpc-js";
import { LeaderLinks, type LeaderLinksOptions } from "#cluster/forwarding/caller/leader-links.ts";
import type { Prove } from "#cluster/forwarding/handshake.ts";
import { type Leader, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { ForwardingService } from "#cluster/forwarding/receiver/forwarding-service.ts";
import type { ForwardedResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import type { MemberService } from "#cluster/membership/network/member-port.ts";
import { certificatePin, type NodeCredentials } from "#cluster/membership/network/node-credentials.ts";
import { dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import { PinnedListener } from "#cluster/membership/network/pinned-listener.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import { withWideWindows } from "#raft/grpc/wire/receive-window.ts";
import type { Request } from "#sdk/logical/request.ts";

const CALLER = 11;
const RECEIVER = 22;

const clock: Clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };

export interface ForwardingPairOptions {
  serve(request: Request, encoded: Uint8Array): MaybePromise<ForwardedResponse>;
  methods?(streams: ForwardingService): MemberService;
  callerProves?: Prove;
  receiverProves?: Prove;
  maxBytes?: number;
  silence?: LeaderLinksOptions["silence"];
  /** Dials through what stands before the receiver's port. @returns the port to dial */
  through?(port: number): MaybePromise<number>;
}

export interface ForwardingPair extends AsyncDisposable {
  readonly links: LeaderLinks;
  readonly leader: Leader;
  /** The receiver's reasons for rejected callers. */
  readonly rejections: string[];
  /** How often the caller has dialled. */
  readonly dialled: number;
  /** Connections of the caller that the receiver still has. */
  readonly connections: number;
  /** Why links ended. */
  readonly losses: string[];
  /** For how long links had been silent when another one was tried. */
  readonly silences: number[];
  /** How long each sign of life took; undefined: there was none. */
  readonly echoes: (number | undefined)[];
  /** Another connection with the caller's certificate. */
  dial(): Promise<Duplex>;
  /** Tells the caller which node leads. */
  lead(by: Leader | undefined): void;
  /** Tells the caller which nodes may lead next. */
  succeed(by: readonly Leader[]): void;
  /** The receiver's process stands still: nothing comes from it, and nothing is rejected. */
  freeze(): void;
  /** The receiver's process goes on: later bytes arrive again. */
  thaw(): void;
  /** The receiver's process is gone. */
  kill(): Promise<void>;
  /** The receiver stops in an orderly way. */
  leave(deadlineMs: number): Promise<void>;
}

/** Proves with the key of `text`. */
export function keyOf(text: string): Prove {
  const key = new TextEncoder().encode(text);
  return (message) => hmacSha256(key, message);
}

/** @returns a response of the leader with this text as its body */
export function said(body: string): ForwardedResponse {
  const response = new RelayedResponse({
    status: 200,
    contentType: "application/json",
    headers: { "X-A": "b" },
    body: new TextEncoder().encode(body),
  });
  return { response, isNotExecuted: false };
}

export async function aForwardingPair(options: ForwardingPairOptions): Promise<ForwardingPair> {
  const [caller, receiver] = await Promise.all([someCredentials(), someCredentials()]);
  const rejections: string[] = [];
  const losses: string[] = [];
  const silences: number[] = [];
  const echoes: (number | undefined)[] = [];
  const limits = { maxBytes: options.maxBytes ?? 4_000_000, maxTotalBytes: 16_000_000, maxCalls: 256 };
  const listener = await receive(options, { caller, receiver, rejections, limits });
  const port = (await options.through?.(listener.port)) ?? listener.port;
  let dialled = 0;
  let isFrozen = false;
  const leader = { id: RECEIVER, apiAddress: "http://127.0.0.2:8200" };
  let leading: Leader | undefined = leader;
  let successors: readonly Leader[] = [];
  const dial = () =>
    dialPinned(
      { host: "127.0.0.1", port, pins: [receiver.pin] },
      { credentials: caller, timeoutMs: 20_000, wallMs: Date.now() },
    );
  const links = new LeaderLinks({
    leader: () => leading,
    successors: () => successors,
    connect: () => ({
      dial: async () => {
        dialled++;
        return freezable(await dial(), () => isFrozen);
      },
      ends: { caller: CALLER, receiver: RECEIVER, callerPin: caller.pin },
    }),
    prove: options.callerProves ?? keyOf("barrier"),
    limits: { ...limits, maxMessageBytes: 1_000_000 },
    clock,
    silence: options.silence ?? {},
    silent: (_leader, silentMs) => silences.push(silentMs),
    onEcho: (roundTripMs) => echoes.push(roundTripMs),
    lost: (_leader, reason) => losses.push(reason),
  });
  return {
    links,
    dial,
    leader,
    rejections,
    losses,
    silences,
    echoes,
    get connections() {
      return listener.connections;
    },
    get dialled() {
      return dialled;
    },
    lead: (by) => {
      leading = by;
    },
    succeed: (by) => {
      successors = by;
    },
    freeze: () => {
      isFrozen = true;
    },
    thaw: () => {
      isFrozen = false;
    },
    kill: () => listener.close(),
    leave: (deadlineMs) => listener.service.leave(deadlineMs),
    async [Symbol.asyncDispose]() {
      links.close();
      await listener.close();
    },
  };
}

/** The same connection, until nothing comes over it any more. */
function freezable(socket: Duplex, isFrozen: () => boolean): Duplex {
  const way = new Duplex({
    read() {},
    write: (chunk, _encoding, done) => void socket.write(chunk, done),
    destroy: (error, done) => {
      socket.destroy();
      done(error);
    },
  });
  socket.on("data", (chunk) => isFrozen() || way.push(chunk));
  socket.on("close", () => way.destroy());
  return way;
}

interface Receiving {
  caller: NodeCredentials;
  receiver: NodeCredentials;
  rejections: string[];
  limits: { maxBytes: number; maxTotalBytes: number; maxCalls: number };
}

async function receive(
  options: ForwardingPairOptions,
  { caller, receiver, rejections, limits }: Receiving,
): Promise<{ port: number; service: ForwardingService; connections: number; close(): Promise<void> }> {
  const members = withWideWindows(new Server());
  const service = new ForwardingService({
    self: () => RECEIVER,
    prove: options.receiverProves ?? keyOf("barrier"),
    serve: options.serve,
    limits,
    openingMs: 20_000,
    clock,
    rejected: (_caller, reason) => rejections.push(reason),
  });
  service.addTo(members);
  options.methods?.(service).addTo(members);
  const listener = new PinnedListener({
    address: { host: "127.0.0.1", port: 0 },
    isShared: false,
    credentials: receiver,
    memberOf: (pin) => (pin === caller.pin ? CALLER : undefined),
    services: { members, strangers: undefined },
    clock,
    rejected: () => {},
  });
  const port = await listener.listen();
  return {
    port,
    service,
    get connections() {
      return listener.open.members;
    },
    async close() {
      members.forceShutdown();
      await listener.close();
    },
  };
}

async function someCredentials(): Promise<NodeCredentials> {
  const { keyPem, certificatePem, der } = await makeSelfSignedCertificate({ names: ["node"], addresses: [] });
  return { keyPem, certificatePem, pin: certificatePin(der) };
}
