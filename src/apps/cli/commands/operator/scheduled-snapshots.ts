// `operator raft snapshot list` and `take`.
import { setTimeout as delay } from "node:timers/promises";
import { formatDurationShort } from "#lib/base/duration.ts";
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { isJsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { nothingListed, printTable, printValue, printWarnings } from "../../output/print.ts";
import { Progress } from "../../output/progress.ts";
import { plainText } from "../../output/text.ts";

export const SCHEDULES = "sys/storage/raft/snapshot-auto";

const POLL_MS = 500;
const LIMIT_MS = 3_600_000;

/** Exact to the minute once it exceeds an hour. */
export function ageText(ms: number): string {
  return formatDurationShort(Math.max(0, ms - (ms % (ms < 3_600_000 ? 1000 : 60_000))));
}

export const list = defineCommand({
  summary: "List the scheduled snapshots",
  description:
    "Lists the snapshots of all schedules, on all nodes and in buckets, newest first. A snapshot of another series predates a restore or failover, or belongs to another cluster.",
  examples: [["List them:", "operator raft snapshot list"]],
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const response = await call.readExisting("Error listing the snapshots", `${SCHEDULES}/snapshots`);
    const given = response?.data?.snapshots;
    const snapshots = Array.isArray(given) ? given.filter(isJsonObject) : [];
    printWarnings(call, response?.warnings);
    if (call.format !== "table") return await printValue(call, snapshots);
    if (snapshots.length === 0) throw nothingListed(call, "No scheduled snapshots found");
    const rows = snapshots.map(({ age, schedule, node, available, current_series, url }) => [
      ageText(Number(age) * 1000),
      plainText(schedule ?? ""),
      plainText(node ?? ""),
      current_series ? "current" : "other",
      `${plainText(url ?? "")}${available ? "" : " (unavailable)"}`,
    ]);
    printTable(call, [["Age", "Schedule", "Node", "Series", "URL"], ...rows]);
    return undefined;
  },
});

export const take = defineCommand({
  summary: "Take a scheduled snapshot now",
  usage: "[options] [SCHEDULE]",
  description:
    "Runs one schedule or all of them, and waits until the snapshots are stored. They count toward each schedule's retention.",
  examples: [["Run all schedules:", "operator raft snapshot take"]],
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const listed = async () =>
      (await call.list("Error listing the schedules", `${SCHEDULES}/config`))?.data?.keys;
    const names = call.args.length > 0 ? call.args : await listed();
    if (!Array.isArray(names) || names.length === 0)
      throw new CliError(
        "No snapshots are scheduled. To save one to a file, run `operator raft snapshot save`.",
        2,
      );
    let hasFailed = false;
    for (const name of names.map((one) => plainText(one))) {
      const { url, error } = await runSchedule(call, name);
      if (url !== undefined) call.say(`Success! Took a snapshot for the schedule ${name}: ${url}`);
      else call.warn(`Error taking a snapshot for the schedule ${name}: ${error}`);
      hasFailed ||= url === undefined;
    }
    return hasFailed ? 2 : undefined;
  },
});

async function runSchedule(call: Call<FlagSet>, name: string): Promise<{ url?: string; error?: string }> {
  const what = `Error taking a snapshot for the schedule ${name}`;
  const before = (await call.write(what, `${SCHEDULES}/config/${name}/take`, {}))?.data ?? {};
  const isNew = (time: unknown): boolean =>
    Date.parse(String(time)) >= Date.parse(String(before.requested_at));
  using _progress = new Progress(call.terminal, () => `Taking a snapshot for the schedule ${name}`);
  for (let waitedMs = 0; waitedMs < LIMIT_MS; waitedMs += POLL_MS) {
    await delay(POLL_MS);
    const status = (await call.readExisting(what, `${SCHEDULES}/status/${name}`))?.data ?? {};
    if (isNew(status.last_snapshot_start)) return { url: plainText(status.last_snapshot_url ?? "") };
    if (isNew(status.snapshot_start) && Number(status.consecutive_errors) > Number(before.consecutive_errors))
      return { error: plainText(status.last_snapshot_error ?? "") };
  }
  return { error: `it has not finished after an hour; see ${SCHEDULES}/status/${name}` };
}
