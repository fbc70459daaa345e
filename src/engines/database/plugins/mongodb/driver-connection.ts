// A single driver connection on Coffer's socket. The driver's client would open several per server, to any
// address that a response names.
import type { Duplex } from "node:stream";
import type { MongoClientOptions } from "mongodb";
import type { SocketPlace } from "#sdk/logical/egress.ts";

export interface DriverPlace {
  readonly url: string;
  readonly options: MongoClientOptions;
}

/** The address as parsed by the driver. */
export interface DriverSettings {
  readonly hosts: readonly HostAddress[];
  readonly srvHost?: string;
  readonly credentials?: { readonly source: string };
  readonly dbName: string;
}

export interface HostAddress {
  readonly host?: string;
  readonly port?: number;
  readonly socketPath?: string;
}

type Document = Readonly<Record<string, unknown>>;

export interface DriverConnection {
  /** The server's response to the greeting. */
  readonly hello: Document;
  command(namespace: { readonly db: string }, command: Document): Promise<Document>;
  destroy(): void;
}

/** The driver's internal connect module. The version is pinned, and tests use real servers. */
interface ConnectModule {
  makeSocket(options: object): Promise<Duplex>;
  makeConnection(options: object, socket: Duplex): DriverConnection;
  performInitialHandshake(connection: DriverConnection, options: object): Promise<void>;
}

/** @throws Error of the driver about the address or its options */
export async function readDriverSettings({ url, options }: DriverPlace): Promise<DriverSettings> {
  const { MongoClient } = await import("mongodb");
  const { options: settings } = new MongoClient(url, options);
  if (settings.srvHost === undefined) return settings as DriverSettings;
  const { resolveSRVRecord } = (await load("connection_string")) as {
    resolveSRVRecord(options: object): Promise<readonly HostAddress[]>;
  };
  // This also applies the TXT record's options to the settings.
  const hosts = await resolveSRVRecord(settings);
  return { ...(settings as DriverSettings), hosts };
}

export async function driverOptionNames(): Promise<string[]> {
  const { OPTIONS } = (await load("connection_string")) as { OPTIONS: object };
  return Object.keys(OPTIONS);
}

export async function openConnection(
  settings: DriverSettings,
  hostAddress: HostAddress,
  open: (place: SocketPlace) => Duplex,
): Promise<DriverConnection> {
  const module = (await load("cmap/connect")) as ConnectModule;
  const { MongoClientAuthProviders: Logins } = (await load("mongo_client_auth_providers")) as {
    MongoClientAuthProviders: new () => object;
  };
  const authProviders = new Logins();
  const options = { ...settings, hostAddress, authProviders, id: 1, generation: 0 };
  const socket = await module.makeSocket({ ...options, existingSocket: open(placeOf(hostAddress)) });
  const connection = module.makeConnection(options, socket);
  await module.performInitialHandshake(connection, options);
  return connection;
}

function placeOf({ host = "", port = 27_017, socketPath }: HostAddress): SocketPlace {
  return socketPath === undefined ? { host, port } : { path: socketPath };
}

/** The package declares no types for its modules. */
function load(module: string): Promise<unknown> {
  return import(`mongodb/lib/${module}.js`);
}
