// `node:net`, `node:tls` and `node:http` on simulated sockets. HTTP/1.1 is Node's own code. TLS exchanges the
// certificates and encrypts nothing.
import { X509Certificate } from "node:crypto";
import { EventEmitter } from "node:events";
import http from "node:http";
import { BlockList, isIP, isIPv4, isIPv6, SocketAddress } from "node:net";
import type { Listener } from "./network.ts";
import { Socket } from "./socket.ts";
import { Thread } from "./thread.ts";

interface Place {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
  readonly reusePort?: boolean;
}

/** Gives an emitter the methods of a listening `net.Server`. */
function withPort<Server extends EventEmitter>(thread: Thread, server: Server): Server {
  const { address, network } = thread.process.machine;
  const sockets = new Set<Socket>();
  let [name, port] = ["", 0];
  let onClosed: (() => void) | undefined;
  const others = (): Listener[] => (network.listeners.get(name) ?? []).filter((one) => one !== listener);
  const settle = (): void => {
    if (sockets.size === 0 && onClosed) thread.after(0, onClosed);
  };
  const listener = {
    thread,
    isShared: false,
    accept(socket: Socket): void {
      sockets.add(socket);
      socket.once("close", () => sockets.delete(socket) && settle());
      server.emit("connection", socket);
    },
    release: (): void => void network.listeners.set(name, others()),
  };
  const listen = (given: Place | number, ...rest: unknown[]): void => {
    const place: Place = typeof given === "number" ? { port: given } : given;
    port = place.port || network.freePort();
    name = `${address}:${place.path ?? port}`;
    listener.isShared = place.reusePort === true;
    if (others().some(({ isShared }) => !isShared || !listener.isShared)) {
      const error = Object.assign(new Error(`listen EADDRINUSE ${name}`), { code: "EADDRINUSE" });
      thread.after(0, () => server.emit("error", error));
    } else if (thread.isAlive) {
      network.listeners.set(name, [...others(), listener]);
      thread.resources.add(listener);
      thread.after(0, rest.at(-1) as () => void);
    }
  };
  const stopListening = (callback = () => {}): void => {
    listener.release();
    onClosed = callback;
    settle();
  };
  return Object.assign(server, {
    listen,
    stopListening,
    close: stopListening,
    address: () => ({ address, port }),
  });
}

function netModuleOf(thread: Thread) {
  function close(this: { stopListening(callback: () => void): void }, callback: () => void): void {
    this.stopListening(callback);
  }
  return {
    ...{ BlockList, SocketAddress, isIP, isIPv4, isIPv6 },
    Socket: class extends Socket {
      constructor() {
        super(Thread.running);
      }
    },
    Server: { prototype: { close } },
    connect: (port: number, host: string) => Socket.connect(thread, host, port),
    createServer: (...args: unknown[]) =>
      withPort(thread, new EventEmitter().on("connection", args.at(-1) as () => void)),
  };
}

/** Parsing one takes longer than a simulated request. */
const certificates = new WeakMap<object, X509Certificate>();

interface SecureContext {
  readonly cert: string;
}

function secure(socket: Socket, theirs: SecureContext): void {
  const certificate = certificates.get(theirs) ?? new X509Certificate(theirs.cert);
  certificates.set(theirs, certificate);
  Object.assign(socket, { alpnProtocol: "h2", getPeerX509Certificate: () => certificate });
}

function tlsModuleOf(thread: Thread) {
  const closeAtEnd = (socket: Socket): Socket => socket.once("end", () => socket.destroy()).resume();
  return {
    createSecureContext: (context: SecureContext) => context,
    connect({
      host,
      port,
      secureContext,
    }: {
      host: string;
      port: number;
      secureContext: SecureContext;
    }): Socket {
      const socket = closeAtEnd(Socket.connect(thread, host, port));
      socket.once("connect", () => socket.signal("certificate", secureContext));
      return socket.once("certificate", (theirs) => {
        secure(socket, theirs);
        socket.emit("secureConnect");
      });
    },
    createServer(first: SecureContext) {
      let context = first;
      const server = new EventEmitter().on("connection", (socket: Socket) => {
        closeAtEnd(socket).once("certificate", (theirs) => {
          secure(socket, theirs);
          socket.signal("certificate", context);
          server.emit("secureConnection", socket);
        });
      });
      const setSecureContext = (next: SecureContext): void => {
        context = next;
      };
      return Object.assign(server, { setSecureContext });
    },
  };
}

export function httpModuleOf(thread: Thread) {
  class Agent extends http.Agent {
    override createConnection({ host, port }: http.ClientRequestArgs): Socket {
      return Socket.connect(thread, String(host), Number(port));
    }
  }
  const createServer = (options: http.ServerOptions) =>
    // Node's pool of parsers belongs to a real thread, so one may have another simulated thread's hook.
    withPort(thread, http.createServer(options)).on("connection", (socket) => {
      const parser = Reflect.get(socket, "parser");
      Reflect.deleteProperty(parser, "execute");
      thread.process.machine.network.parsers.add(parser);
    });
  const request = (options: http.RequestOptions) =>
    http.request({ ...options, agent: options.agent ?? new Agent() });
  const { IncomingMessage, METHODS, ServerResponse, STATUS_CODES, validateHeaderName, validateHeaderValue } =
    http;
  return {
    ...{ IncomingMessage, METHODS, ServerResponse, STATUS_CODES, validateHeaderName, validateHeaderValue },
    ...{ Agent, createServer, request },
  };
}

export function netModulesOf(thread: Thread) {
  return {
    "node:net": netModuleOf(thread),
    "node:tls": tlsModuleOf(thread),
    "node:http": httpModuleOf(thread),
  };
}
