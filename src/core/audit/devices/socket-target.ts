// Options of the devices `socket` and `syslog`.
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

type Options = Readonly<Record<string, string>>;

/** Go's names for net.Dial; `unix` is a stream. */
const NETWORKS = ["tcp", "tcp4", "tcp6", "udp", "udp4", "udp6", "unix"] as const;
type SocketNetwork = (typeof NETWORKS)[number];

export interface SocketTarget {
  readonly kind: "socket";
  readonly network: SocketNetwork;
  /** The path for `unix`; otherwise a name or an address. */
  readonly host: string;
  readonly port: number;
  readonly writeTimeoutMs: number;
}

export interface SyslogTarget {
  readonly kind: "syslog";
  /** RFC 5424 §6.2.1: facility times 8. */
  readonly facility: number;
  readonly tag: string;
}

const DEFAULT_TIMEOUT = "2s";
const MAX_TIMEOUT_MS = 60_000;
/** RFC 5424 §6.2.1, in numeric order. */
const FACILITIES = [
  ...["KERN", "USER", "MAIL", "DAEMON", "AUTH", "SYSLOG", "LPR", "NEWS", "UUCP", "CRON", "AUTHPRIV", "FTP"],
  ...["NTP", "AUDIT", "ALERT", "CLOCK"],
  ...["LOCAL0", "LOCAL1", "LOCAL2", "LOCAL3", "LOCAL4", "LOCAL5", "LOCAL6", "LOCAL7"],
];

export function socketTarget(options: Options): SocketTarget {
  const { address = "", socket_type: type = "tcp" } = options;
  if (address === "") throwInvalid("address is required");
  const network = NETWORKS.find((known) => known === type);
  if (!network) throwInvalid(`"socket_type" must be one of ${NETWORKS.join(", ")}`);
  const writeTimeoutMs = readTimeout(options.write_timeout ?? DEFAULT_TIMEOUT);
  if (network === "unix") return { kind: "socket", network, host: address, port: 0, writeTimeoutMs };
  return { kind: "socket", network, ...hostAndPort(address), writeTimeoutMs };
}

export function syslogTarget({ facility = "AUTH", tag = "vault" }: Options): SyslogTarget {
  const number = FACILITIES.indexOf(facility.toUpperCase());
  if (number < 0) throwInvalid(`"facility" must be one of ${FACILITIES.join(", ")}`);
  if (!/^[!-~]{1,32}$/.test(tag) || /[[\]:]/.test(tag)) {
    throwInvalid('"tag" must be 1 to 32 printable ASCII characters without spaces, colons or brackets');
  }
  return { kind: "syslog", facility: number, tag };
}

function hostAndPort(address: string): { host: string; port: number } {
  const found = /^(?:\[(?<inBrackets>[0-9A-Fa-f:.%\w]+)\]|(?<plain>[^:\s/[\]]*)):(?<port>\d{1,5})$/.exec(
    address,
  )?.groups;
  const port = Number(found?.port);
  if (!found || port < 1 || port > 65_535)
    throwInvalid('"address" must be host:port, like "logs.example.com:9090"');
  return { host: found.inBrackets ?? (found.plain || "localhost"), port };
}

function readTimeout(text: string): number {
  const ms = parseDurationMs(text);
  if (typeof ms !== "number") throwInvalid(`"write_timeout" ${describeDurationFault(ms)}`);
  if (ms < 1 || ms > MAX_TIMEOUT_MS) throwInvalid('"write_timeout" must be between 1ms and 60s');
  return ms;
}
