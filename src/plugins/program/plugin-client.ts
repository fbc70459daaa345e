// Calls a plugin over its socket. Both sides authenticate with certificates that are generated for this
// process.
import {
  create,
  type DescMessage,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import { Client, credentials, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { EgressError } from "#sdk/logical/egress.ts";

export interface Method<A extends DescMessage, B extends DescMessage> {
  /** Such as `/pb.Backend/HandleRequest`. */
  readonly path: string;
  readonly requestType: A;
  readonly responseType: B;
}

export function encoder<T extends DescMessage>(type: T): (message: MessageInitShape<T>) => Buffer {
  return (message) => Buffer.from(toBinary(type, create(type, message)));
}

export function decoder<T extends DescMessage>(type: T): (bytes: Uint8Array) => MessageShape<T> {
  return (bytes) => fromBinary(type, bytes, { readUnknownFields: false });
}

export interface CallOptions {
  /** Identifies the mount in a process that serves several. */
  readonly multiplexId?: string | undefined;
  readonly timeoutMs: number;
  /** Current SDKs send it back with each storage call of this request. */
  readonly tag?: string | undefined;
}

export interface HostCertificate {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** Records have no size limit in the plugin protocol. */
export const WITHOUT_LIMITS = {
  "grpc.max_receive_message_length": -1,
  "grpc.max_send_message_length": -1,
};

export class PluginClient {
  readonly #client: Client;

  constructor(address: string, own: HostCertificate, pluginPem: string) {
    const trusted = credentials.createSsl(
      Buffer.from(pluginPem),
      Buffer.from(own.keyPem),
      Buffer.from(own.certificatePem),
    );
    this.#client = new Client(`unix:${address}`, trusted, {
      ...WITHOUT_LIMITS,
      "grpc.ssl_target_name_override": "localhost",
      "grpc.default_authority": "localhost",
      // The connection closes with the plugin.
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  /** @throws EgressError if there is no response, PluginRejection if the plugin returns an error */
  call<A extends DescMessage, B extends DescMessage>(
    { path, requestType, responseType }: Method<A, B>,
    message: MessageInitShape<A>,
    options: CallOptions,
  ): Promise<MessageShape<B>> {
    const { multiplexId, timeoutMs, tag } = options;
    const metadata = new Metadata();
    if (multiplexId !== undefined) metadata.set("multiplex_id", multiplexId);
    if (tag !== undefined) {
      metadata.set(TAG, tag);
      metadata.set("index_state_local", "0");
      metadata.set("index_state_replicated", "0");
    }
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        path,
        encoder(requestType),
        decoder(responseType),
        message,
        metadata,
        { deadline: Date.now() + timeoutMs },
        (error: ServiceError | null, response?: MessageShape<B>) =>
          error ? reject(failureOf(error, timeoutMs)) : resolve(response as MessageShape<B>),
      );
    });
  }

  /** Calls `received` for each message of a stream, until the plugin exits. */
  receive<B extends DescMessage>(
    path: string,
    responses: B,
    received: (message: MessageShape<B>) => void,
  ): void {
    const stream = this.#client.makeServerStreamRequest(path, () => Buffer.alloc(0), decoder(responses), {});
    stream.on("data", received);
    stream.on("error", () => {});
  }

  /** Opens a stream to the plugin. @returns a function that sends a message */
  stream<A extends DescMessage>(path: string, asks: A): (message: MessageInitShape<A>) => void {
    const stream = this.#client.makeBidiStreamRequest(path, encoder(asks), () => undefined);
    stream.on("data", () => {});
    stream.on("error", () => {});
    return (message) => void stream.write(message);
  }

  close(): void {
    this.#client.close();
  }
}

export const TAG = "index_state_cluster_id";

/** An error that the plugin returned, such as that of a database. */
export class PluginRejection extends EgressError {
  /** The plugin does not have this method. */
  readonly isUnimplemented: boolean;

  constructor(message: string, isUnimplemented: boolean) {
    super("refused", message);
    this.name = "PluginRejection";
    this.isUnimplemented = isUnimplemented;
  }
}

function failureOf({ code, details }: ServiceError, timeoutMs: number): Error {
  if (code === status.DEADLINE_EXCEEDED)
    return new EgressError(
      "timed out",
      `the plugin did not respond within ${Math.round(timeoutMs / 1000)} s`,
    );
  if (code === status.UNAVAILABLE || code === status.CANCELLED)
    return new EgressError("given up", "the plugin exited before it responded");
  return new PluginRejection(details, code === status.UNIMPLEMENTED);
}
