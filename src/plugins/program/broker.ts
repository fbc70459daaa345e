// Serves the calls of a plugin to its host. Each mount has its own socket, whose ID the plugin gets during
// setup.
import { chmod } from "node:fs/promises";
import { join } from "node:path";
import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import {
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServiceDefinition,
  type sendUnaryData,
  type UntypedHandleCall,
} from "@grpc/grpc-js";
import { ConnInfoSchema } from "#proto/plugin_pb.js";
import {
  decoder,
  encoder,
  type HostCertificate,
  type PluginClient,
  TAG,
  WITHOUT_LIMITS,
} from "./plugin-client.ts";

interface Served {
  readonly requestType: DescMessage;
  readonly responseType: DescMessage;
  /** @param tag of the request that caused the call; "": none, or an older SDK */
  run(message: unknown, tag: string): unknown;
}

/** Methods by name. */
export type Service = Readonly<Record<string, Served>>;

/** Declares a method with matching types. */
export function serves<A extends DescMessage, B extends DescMessage>(
  requestType: A,
  responseType: B,
  run: (message: MessageShape<A>, tag: string) => MessageInitShape<B> | Promise<MessageInitShape<B>>,
): Served {
  return { requestType, responseType, run: run as Served["run"] };
}

export interface BrokerOptions {
  readonly certificate: HostCertificate;
  /** Certificate of the only accepted client. */
  readonly pluginPem: string;
  readonly folder: string;
}

export interface HostSocket {
  readonly id: number;
  close(): void;
}

export class Broker {
  readonly #options: BrokerOptions;
  readonly #emitEvent: (socket: MessageInitShape<typeof ConnInfoSchema>) => void;
  readonly #servers = new Set<Server>();
  #last = 0;

  constructor(client: PluginClient, options: BrokerOptions) {
    this.#options = options;
    this.#emitEvent = client.stream("/plugin.GRPCBroker/StartStream", ConnInfoSchema);
  }

  async serve(services: Readonly<Record<string, Service>>): Promise<HostSocket> {
    const { certificate, pluginPem, folder } = this.#options;
    const id = ++this.#last;
    const server = new Server(WITHOUT_LIMITS);
    for (const [name, service] of Object.entries(services)) {
      const methods = Object.entries(service);
      const definition = Object.fromEntries(
        methods.map(([method, served]) => [method, definitionOf(`/${name}/${method}`, served)]),
      );
      const handlers = Object.fromEntries(methods.map(([method, served]) => [method, handlerOf(served)]));
      server.addService(definition as ServiceDefinition, handlers);
    }
    const pair = {
      private_key: Buffer.from(certificate.keyPem),
      cert_chain: Buffer.from(certificate.certificatePem),
    };
    const trusted = ServerCredentials.createSsl(Buffer.from(pluginPem), [pair], true);
    const address = join(folder, `host${id}`);
    await new Promise<void>((resolve, reject) => {
      server.bindAsync(`unix:${address}`, trusted, (error) => (error ? reject(error) : resolve()));
    });
    // Only the server and the plugin can access the directory, perhaps as two users.
    await chmod(address, 0o666);
    this.#emitEvent({ serviceId: id, network: "unix", address });
    this.#servers.add(server);
    const close = (): void => {
      this.#servers.delete(server);
      server.forceShutdown();
    };
    return { id, close };
  }

  /** Call after the plugin has exited. */
  close(): void {
    for (const server of this.#servers) server.forceShutdown();
    this.#servers.clear();
  }
}

function definitionOf(path: string, { requestType, responseType }: Served) {
  return {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: (bytes: Buffer) => bytes,
    requestDeserialize: decoder(requestType),
    responseSerialize: encoder(responseType),
    responseDeserialize: (bytes: Buffer) => bytes,
  };
}

function handlerOf({ run }: Served): UntypedHandleCall {
  return async (call: ServerUnaryCall<unknown, unknown>, respond: sendUnaryData<unknown>) => {
    try {
      respond(null, await run(call.request, String(call.metadata.get(TAG)[0] ?? "")));
    } catch (error) {
      respond(error as Error);
    }
  };
}
