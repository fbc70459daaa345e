// The flags of `chaos`, and their validation. A flag that would have no effect is rejected.
import { outageResolutionMs } from "#apps/chaos/report/report.ts";
import type { ScratchKindName } from "#apps/chaos/scratch/scratch-kind.ts";
import { formatDurationShort, parseDurationMs } from "#lib/base/duration.ts";
import { durationFlag, integerFlag, namesFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { randomBelow } from "#lib/crypto/secure-random.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { httpFlags } from "../../flags/shared-flags.ts";
import { rateLimitOf } from "../../open-client.ts";

export const FLAGS = {
  addresses: namesFlag("Addresses of all nodes, separated by commas. The default is the one in -address."),
  duration: durationFlag(
    "How long to apply load. The default is 1m; with -local, until each fault has occurred once.",
  ),
  rate: integerFlag("Maximum requests per second, from 20 to 2000. The default is 100."),
  scratch: textFlag(
    "Where to put test data: namespace or mount. The default is namespace for Coffer, else mount.",
    {
      choices: ["namespace", "mount"],
    },
  ),
  fault: namesFlag(
    "Fault to inject: step-down. With -local, the built-in faults to use; the default is all.",
  ),
  "fault-command": textFlag(
    "Command that injects a fault. It runs without a shell. {leader} becomes the leader's pod or host name, and {leader_port} its port.",
  ),
  "fault-interval": durationFlag(
    "Repeat the fault after this pause, once all addresses are healthy. The default is one fault.",
  ),
  "max-outage": durationFlag("Fail if no write is acknowledged for longer than this."),
  report: textFlag("Write an HTML report with a timeline to this file.", { placeholder: "<file>" }),
  history: textFlag("Write every request and its outcome to this file, as JSON lines.", {
    placeholder: "<file>",
  }),
  local: switchFlag("Start three temporary nodes on this machine and inject the built-in faults."),
  port: integerFlag("With -local: the first of 25 ports to use. The default is a free range."),
  seed: integerFlag("With -local: repeat the faults of an earlier run."),
  "previous-release": textFlag(
    "With -local: the coffer program of an earlier release, which one node runs.",
    {
      placeholder: "<file>",
    },
  ),
};

export type ChaosCall = Call<typeof FLAGS>;

export interface Settings {
  readonly rate: number;
  readonly seed: number;
  readonly durationMs: number | undefined;
  readonly intervalMs: number | undefined;
  readonly maxOutageMs: number | undefined;
  readonly scratch: ScratchKindName | undefined;
}

const RATE = { min: 20, default: 100, max: 2000 };
const MIN_DURATION_MS = 1000;
/** The history is kept in memory. */
const MAX_REQUESTS = 1_000_000;
const MAX_ADDRESSES = 15;
const MAX_PORT = 65_500;
const LOCAL_NODES = 3;
const ONLY_LOCAL = ["port", "seed", "previous-release"];
const ONLY_REMOTE = ["addresses", "fault-command", "fault-interval", ...Object.keys(httpFlags)];

/** @throws CliError */
export function readSettings(call: ChaosCall): Settings {
  const { flags } = call;
  rejectIneffective(call);
  const { scratch, port } = flags;
  if (scratch !== undefined && scratch !== "namespace" && scratch !== "mount")
    throw new CliError(`-scratch: expected namespace or mount, not ${JSON.stringify(scratch)}`);
  if (port !== undefined && (port < 1 || port > MAX_PORT))
    throw new CliError(`-port: expected 1 to ${MAX_PORT}`);
  if (flags.addresses.length > MAX_ADDRESSES)
    throw new CliError(`-addresses: at most ${MAX_ADDRESSES} are allowed`);
  const rate = rateOf(call);
  const maxMs = Math.floor(MAX_REQUESTS / rate) * 1000;
  const durationMs = millisecondsOf(flags.duration);
  if (durationMs !== undefined && (durationMs < MIN_DURATION_MS || durationMs > maxMs))
    throw new CliError(`-duration: expected 1s to ${formatDurationShort(maxMs)} at a -rate of ${rate}`);
  const maxOutageMs = millisecondsOf(flags["max-outage"]);
  const resolutionMs = outageResolutionMs(rate, flags.local ? LOCAL_NODES : flags.addresses.length);
  if (maxOutageMs !== undefined && maxOutageMs < resolutionMs)
    throw new CliError(`-max-outage: a -rate of ${rate} cannot detect outages below ${resolutionMs}ms`);
  const seed = flags.seed ?? randomBelow(1_000_000);
  return {
    rate,
    seed,
    durationMs,
    maxOutageMs,
    scratch,
    intervalMs: millisecondsOf(flags["fault-interval"]),
  };
}

function rejectIneffective({ flags, given }: ChaosCall): void {
  const misplaced = (flags.local ? ONLY_REMOTE : ONLY_LOCAL).find((name) => given.has(name));
  if (misplaced)
    throw new CliError(`-${misplaced} ${flags.local ? "cannot be used with" : "requires"} -local`);
  const unsupported = ["wrap-ttl", "output-curl-string"].find((name) => given.has(name));
  if (unsupported) throw new CliError(`-${unsupported} cannot be used with this command`);
  for (const pair of [
    ["address", "addresses"],
    ["agent-address", "addresses"],
    ["fault", "fault-command"],
  ])
    if (pair.every((name) => given.has(name)))
      throw new CliError(`-${pair.join(" and -")} cannot be combined`);
  if (given.has("fault-interval") && !given.has("fault") && !given.has("fault-command"))
    throw new CliError("-fault-interval requires -fault or -fault-command");
  const unknown = flags.fault.find((name) => name !== "step-down");
  if (!flags.local && unknown !== undefined)
    throw new CliError(
      `-fault: expected step-down, not ${JSON.stringify(unknown)}; other faults require -local`,
    );
}

function rateOf({ flags, terminal }: ChaosCall): number {
  const limit = Math.floor(rateLimitOf(terminal.environment)?.perSecond ?? RATE.max);
  const rate = flags.rate ?? Math.min(RATE.default, Math.max(RATE.min, limit));
  if (rate < RATE.min || rate > RATE.max) throw new CliError(`-rate: expected ${RATE.min} to ${RATE.max}`);
  if (rate > limit) throw new CliError(`a -rate of ${rate} exceeds VAULT_RATE_LIMIT`);
  return rate;
}

function millisecondsOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(parseDurationMs(text));
}
