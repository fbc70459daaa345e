// Redis 6 and later, and Valkey: accounts are entries of the server's access control list.
import type { Duplex } from "node:stream";
import type { Redis } from "ioredis";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, type SocketPlace, type SocketTls } from "#sdk/logical/egress.ts";
import {
  type ConnectionDetails,
  connectionFailure,
  type DatabasePlugin,
  decodedPart,
  type Line,
  LoginRejected,
  type LoginTemplate,
  loginOf,
  textIn,
} from "../plugin.ts";
import { RedisSession } from "./redis-session.ts";

const PERSISTENCE: Readonly<Record<string, readonly string[] | undefined>> = {
  ACLFILE: ["ACL", "SAVE"],
  REWRITE: ["CONFIG", "REWRITE"],
};
const DEFAULT_PORT = 6379;
const SILENT_MS = 1000;

interface RedisSettings extends LoginTemplate {
  readonly place: SocketPlace & { readonly host: string };
  /** The command that persists each change; absent: none. */
  readonly persist: readonly string[] | undefined;
}

export const redisPlugin: DatabasePlugin<RedisSettings> = {
  names: ["redis-database-plugin", "valkey-database-plugin"],
  credentialTypes: ["password"],
  needsStatements: false,
  hasLiteralStatements: true,
  supportsExpiration: false,
  defaultName:
    '{{ printf "V_%s_%s_%s_%s" (.DisplayName | truncate 15) (.RoleName | truncate 15) (random 20) (unix_time) | uppercase | truncate 64 }}',
  settingsOf(details) {
    const mode = textIn(details, "persistence_mode").toUpperCase();
    if (mode !== "" && mode !== "NONE" && !PERSISTENCE[mode])
      throwInvalid('persistence_mode: expected "ACLFILE", "REWRITE" or "None"');
    return { ...addressOf(details), persist: PERSISTENCE[mode] };
  },
  serversOf: ({ place }) => [place.host],
  async connect(settings, given, line) {
    const { place, username, password = given, persist } = settings;
    try {
      const redis = await open(place, line);
      await redis.call("AUTH", ...(username === "" ? [] : [username]), password);
      return new RedisSession(redis, persist);
    } catch (error) {
      throw failureOf(isResponse(error) ? error : (line.fault ?? error), place);
    }
  },
};

async function open(place: SocketPlace, line: Line): Promise<Redis> {
  const { Redis, AbstractConnector } = await import("ioredis");
  type Socket = Awaited<ReturnType<InstanceType<typeof AbstractConnector>["connect"]>>;
  class LineConnector extends AbstractConnector {
    constructor() {
      super(0);
    }

    override async connect(): Promise<Socket> {
      this.stream = line.open(place) as Socket;
      if ("port" in place && place.tls)
        endIfPlain(this.stream, () => line.open({ ...place, tls: undefined }));
      return this.stream;
    }
  }
  const redis = new Redis({
    Connector: LineConnector,
    lazyConnect: true,
    // A repeated command would change an account twice.
    autoResendUnfulfilledCommands: false,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    enableReadyCheck: false,
    disableClientInfo: true,
    // Otherwise the server could redirect the client, with its password, to another address.
    maintNotifications: "disabled",
    protocol: 2,
  });
  redis.on("error", () => {});
  await redis.connect();
  return redis;
}

/**
 * A plaintext server treats the ClientHello as an incomplete command and waits. So after a delay, probe
 * without TLS or secrets, and close `secured` if the server responds.
 */
function endIfPlain(secured: Duplex, openPlain: () => Duplex): void {
  let plain: Duplex | undefined;
  let timer: NodeJS.Timeout | undefined;
  const probe = (): void => {
    if (secured.destroyed) return;
    plain = openPlain();
    plain.once("data", (response: Uint8Array) => {
      // `+PONG` or `-NOAUTH …`; TLS would begin otherwise.
      if (/^[+-]/.test(String(response))) secured.destroy(new Error("it does not support TLS (tls=false)"));
    });
    plain.write("PING\r\n");
  };
  const stop = (): void => {
    clearTimeout(timer);
    plain?.destroy();
  };
  secured.once("connect", () => {
    timer = setTimeout(probe, SILENT_MS);
  });
  secured.once("secureConnect", stop).once("close", stop);
}

function addressOf(details: ConnectionDetails): Omit<RedisSettings, "persist"> {
  const url = textIn(details, "connection_url");
  if (url !== "") return addressOfUrl(url, details);
  const [host, port] = [textIn(details, "host"), Number(details.port ?? DEFAULT_PORT)];
  if (host === "") throwInvalid("host cannot be empty");
  if (!Number.isInteger(port) || port < 1 || port > 65_535) throwInvalid("port must be from 1 to 65535");
  const login = loginOf(details, {});
  if (login.username === "") throwInvalid("username cannot be empty");
  return { ...login, place: { host, port, tls: tlsOf(details, details.tls === true) } };
}

function addressOfUrl(url: string, details: ConnectionDetails): Omit<RedisSettings, "persist"> {
  if (textIn(details, "host") !== "")
    throwInvalid("cannot specify both connection_url and individual connection parameters");
  const form =
    /^(?:redis|valkey)(?<secure>s?):\/\/(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?(?<server>[^@/?]+)\/?$/;
  const { secure, user, password, server } = form.exec(url)?.groups ?? {};
  const isServer = server !== undefined && URL.canParse(`http://${server}`);
  if (!isServer) throwInvalid("connection_url: expected redis://{{username}}:{{password}}@host:6379");
  const { hostname, port } = new URL(`http://${server}`);
  return {
    ...loginOf(details, { username: decodedPart(user), password: decodedPart(password) }),
    place: {
      host: hostname.replace(/^\[|\]$/g, ""),
      port: Number(port || DEFAULT_PORT),
      tls: tlsOf(details, secure === "s"),
    },
  };
}

function tlsOf(details: ConnectionDetails, isSecure: boolean): SocketTls | undefined {
  if (!isSecure) return undefined;
  return { caPem: textIn(details, "ca_cert"), isUnverified: details.insecure_tls === true };
}

function isResponse(error: unknown): boolean {
  return error instanceof Error && error.name === "ReplyError";
}

function failureOf(error: unknown, place: RedisSettings["place"]): Error {
  const { message = "" } = error as Partial<Error>;
  const address = `${place.host}:${"port" in place ? place.port : ""}`;
  if (!isResponse(error)) {
    const isCut = (error as { code?: unknown }).code === "ECONNRESET" && !("tls" in place && place.tls);
    const reason = isCut ? new Error("it closed the connection; it may require TLS (tls=true)") : error;
    return connectionFailure(reason, { field: "host, port", address, authorities: "ca_cert" });
  }
  const isLogin = /^(?:WRONGPASS|NOAUTH|ERR AUTH|ERR invalid password)/.test(message);
  if (isLogin) return new LoginRejected(`username, password: the server rejected the login: ${message}`);
  if (message.startsWith("ERR max number of clients"))
    return new EgressError("unreachable", `host, port: ${address} reports: ${message}`, { cause: error });
  return new RejectedCallError("refused", `the server reports: ${message}`);
}
