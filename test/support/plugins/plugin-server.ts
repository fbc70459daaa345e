// What every plugin of Vault does: it answers the handshake of its host, and serves methods with TLS on both sides.
import { join } from "node:path";
import type { DescMessage } from "@bufbuild/protobuf";
import {
  Server,
  ServerCredentials,
  type ServerUnaryCall,
  type ServiceDefinition,
  type sendUnaryData,
  type UntypedHandleCall,
} from "@grpc/grpc-js";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { decoder, encoder } from "#plugins/program/plugin-client.ts";
import { EmptySchema, MultiplexingSupportResponseSchema } from "#proto/plugin_pb.js";

// biome-ignore lint/suspicious/noExplicitAny: many types of messages
export type Message = any;
export type Call = ServerUnaryCall<Message, Message>;
/** The types of question and answer. */
export type Messages = readonly [asks: DescMessage, answers: DescMessage];

const { env } = process;

export class PluginServer {
  /** The host's certificate, and the plugin's own with its key. */
  readonly host = Buffer.from(env.PLUGIN_CLIENT_CERT ?? "");
  readonly pair: { readonly private_key: Buffer; readonly cert_chain: Buffer };
  readonly #server = new Server();
  readonly #handshake: string;

  private constructor(pair: PluginServer["pair"], der: Uint8Array) {
    this.pair = pair;
    const certificate = Buffer.from(der).toString("base64").replaceAll("=", "");
    this.#handshake = `1|5|unix|${this.#address}|grpc|${certificate}`;
    this.serve("/plugin.GRPCController/Shutdown", [EmptySchema, EmptySchema], () => process.exit(0));
    const several = [EmptySchema, MultiplexingSupportResponseSchema] as const;
    this.serve("/pluginutil.multiplexing.PluginMultiplexing/MultiplexingSupport", several, () => ({
      supported: env.LEDGER_ALONE !== "1",
    }));
  }

  /** @param cookie that hosts set for this kind of plugin */
  static async make([name, value]: readonly [string, string]): Promise<PluginServer> {
    if (env[name] !== value) {
      console.error("This is a plugin: a server starts it.");
      process.exit(1);
    }
    const own = await makeSelfSignedCertificate({ names: ["localhost"], addresses: [] });
    const pair = { private_key: Buffer.from(own.keyPem), cert_chain: Buffer.from(own.certificatePem) };
    return new PluginServer(pair, own.der);
  }

  get #address(): string {
    return join(env.PLUGIN_UNIX_SOCKET_DIR ?? "", "plugin");
  }

  serve(path: string, [asks, responses]: Messages, run: (message: Message, call: Call) => unknown): void {
    const handler = async (call: Call, respond: sendUnaryData<unknown>) => {
      try {
        respond(null, (await run(call.request, call)) ?? {});
      } catch (error) {
        respond(error as Error);
      }
    };
    this.add(path, [asks, responses], { isStream: false, handler });
  }

  add(
    path: string,
    [asks, responses]: Messages,
    { isStream, handler }: { isStream: boolean; handler: UntypedHandleCall },
  ): void {
    const [, , name = ""] = path.split("/");
    const method = {
      path,
      requestStream: isStream,
      responseStream: isStream,
      requestDeserialize: decoder(asks),
      requestSerialize: encoder(asks),
      responseSerialize: encoder(responses),
      responseDeserialize: decoder(responses),
    };
    this.#server.addService({ [name]: method } as ServiceDefinition, { [name]: handler });
  }

  /** Listens, and tells the host where. */
  async start(): Promise<void> {
    const trusted = ServerCredentials.createSsl(this.host, [this.pair], true);
    await new Promise<void>((resolve, reject) => {
      this.#server.bindAsync(`unix:${this.#address}`, trusted, (error) =>
        error ? reject(error) : resolve(),
      );
    });
    console.log(this.#handshake);
  }
}
