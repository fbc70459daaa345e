// An engine or auth method as a plugin: the services that its host calls, and the storage that the host serves back.
import type { MessageInitShape } from "@bufbuild/protobuf";
import { Client, credentials, type ServerDuplexStream } from "@grpc/grpc-js";
import { decoder, encoder } from "#plugins/program/plugin-client.ts";
import { type ConnInfo, ConnInfoSchema } from "#proto/plugin_pb.js";
import * as pb from "#proto/plugin-backend_pb.js";
import { type Call, type Message, type Messages, PluginServer } from "./plugin-server.ts";

export interface HostStorage {
  get(key: string): Promise<Uint8Array | undefined>;
  put(key: string, value: Uint8Array): Promise<void>;
  delete(key: string): Promise<void>;
  list(prefix: string): Promise<string[]>;
}

/** A method of `pb.SystemView`. */
export type AskHost = (
  method: string,
  messages: Messages,
  message: Record<string, unknown>,
) => Promise<Message>;

export interface Mount {
  readonly uuid: string;
  readonly storage: HostStorage;
  readonly ask: AskHost;
  /** How many mounts the process serves. */
  served(): number;
}

export type PluginHandler = (
  request: pb.Request,
  mount: Mount,
) => Promise<MessageInitShape<typeof pb.HandleRequestReplySchema> | undefined>;

export interface PluginOptions {
  readonly handle: PluginHandler;
  /** `undefined`: it does not know. */
  exists(request: pb.Request, mount: Mount): Promise<boolean | undefined>;
  readonly paths: MessageInitShape<typeof pb.PathsSchema>;
}

const COOKIE = ["VAULT_BACKEND_PLUGIN", "6669da05-b1c8-4f49-97d9-c8e5bed98e20"] as const;
const AS_LOCALHOST = { "grpc.ssl_target_name_override": "localhost", "grpc.default_authority": "localhost" };

export async function servePlugin(options: PluginOptions): Promise<void> {
  const server = await PluginServer.make(COOKIE);
  /** The host tells a socket on one stream and asks to use it on another, so either may come first. */
  const sockets = new Map<number, PromiseWithResolvers<string>>();
  const socket = (id: number) => sockets.getOrInsertComputed(id, () => Promise.withResolvers());
  const mounts = new Map<string, Mount>();
  const nameOf = ({ metadata }: Pick<Call, "metadata">) => String(metadata.get("multiplex_id")[0] ?? "");
  const mountOf = (call: Call) => mounts.get(nameOf(call)) as Mount;
  const connect = async (id: number): Promise<Omit<Mount, "uuid" | "served">> => {
    const own = credentials.createSsl(server.host, server.pair.private_key, server.pair.cert_chain);
    const client = new Client(`unix:${await socket(id).promise}`, own, AS_LOCALHOST);
    return {
      storage: storageOf(client),
      ask: (method, ...of) => call(client, `pb.SystemView/${method}`, ...of),
    };
  };
  const setUp = [pb.SetupArgsSchema, pb.SetupReplySchema] as const;
  server.serve("/pb.Backend/Setup", setUp, async ({ brokerId, backendUUID }, call) => {
    const served = () => mounts.size;
    mounts.set(nameOf(call), { uuid: backendUUID, served, ...(await connect(brokerId)) });
  });
  const type = process.env.LEDGER_TYPE === "auth" ? 2 : 1;
  server.serve("/pb.Backend/Type", [pb.EmptySchema, pb.TypeReplySchema], () => ({ type }));
  server.serve("/pb.Backend/SpecialPaths", [pb.EmptySchema, pb.SpecialPathsReplySchema], () => ({
    paths: options.paths,
  }));
  server.serve("/pb.Backend/Initialize", [pb.EmptySchema, pb.InitializeReplySchema], () => ({}));
  server.serve(
    "/pb.Backend/Cleanup",
    [pb.EmptySchema, pb.EmptySchema],
    (_, call) => void mounts.delete(nameOf(call)),
  );
  const handled = [pb.HandleRequestArgsSchema, pb.HandleRequestReplySchema] as const;
  server.serve("/pb.Backend/HandleRequest", handled, ({ request }, call) =>
    options.handle(request, mountOf(call)),
  );
  const checked = [pb.HandleRequestArgsSchema, pb.HandleExistenceCheckReplySchema] as const;
  server.serve("/pb.Backend/HandleExistenceCheck", checked, async ({ request }, call) => {
    const exists = await options.exists(request, mountOf(call));
    return { checkFound: exists !== undefined, exists: exists === true };
  });
  server.add("/plugin.GRPCBroker/StartStream", [ConnInfoSchema, ConnInfoSchema], {
    isStream: true,
    handler: (stream: ServerDuplexStream<ConnInfo, unknown>) => {
      stream.on("data", ({ serviceId, address }) => socket(serviceId).resolve(address));
      stream.on("error", () => {});
    },
  });
  await server.start();
}

function call(
  client: Client,
  method: string,
  [asks, responses]: Messages,
  message: Record<string, unknown>,
): Promise<Message> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      `/${method}`,
      encoder(asks),
      decoder(responses),
      message,
      (error, response: Message) => {
        if (error) reject(error);
        else if (response.err) reject(new Error(response.err));
        else resolve(response);
      },
    );
  });
}

function storageOf(client: Client): HostStorage {
  const ask: AskHost = (method, ...of) => call(client, `pb.Storage/${method}`, ...of);
  return {
    get: async (key) =>
      (await ask("Get", [pb.StorageGetArgsSchema, pb.StorageGetReplySchema], { key })).entry?.value,
    put: (key, value) =>
      ask("Put", [pb.StoragePutArgsSchema, pb.StorageReplySchema], { entry: { key, value } }),
    delete: (key) => ask("Delete", [pb.StorageDeleteArgsSchema, pb.StorageReplySchema], { key }),
    list: async (prefix) =>
      (await ask("List", [pb.StorageListArgsSchema, pb.StorageListReplySchema], { prefix })).keys,
  };
}
