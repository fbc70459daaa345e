// Evaluates Vault's cron schedules with croner, whose syntax differs in a few forms.
import { Cron } from "croner";
import { throwInvalid } from "#lib/base/vault-error.ts";

export interface CronSchedule {
  /** Minute, hour, day, month and day of the week in croner's syntax; empty: none. */
  readonly cron: string;
  /** The text that the user sent, if it differs. It may name a time zone. */
  readonly written?: string;
}

const FIELDS = [
  { key: "minute", name: "minute", min: 0, max: 59 },
  { key: "hour", name: "hour", min: 0, max: 23 },
  { key: "day", name: "day of the month", min: 1, max: 31 },
  { key: "month", name: "month", min: 1, max: 12 },
  { key: "dayOfWeek", name: "day of the week", min: 0, max: 6 },
] as const;
type Field = (typeof FIELDS)[number];

const ZONE = /^(?:CRON_)?TZ=(\S*)\s/;
/** A wildcard, value or range, and an optional step. Vault ignores a range's end after a wildcard. */
const ITEM = /^(?:[*?](?:-[^/]*)?|(\w+)(?:-(\w+))?)(?:\/(\d+))?$/;

/** @throws VaultError invalid_request */
export function parseCron(written: string): CronSchedule {
  if (written === "") return { cron: "" };
  const zone = zoneOf(written);
  if (zone !== undefined && !isTimeZone(zone))
    reject(`unknown time zone ${JSON.stringify(zone)}: use a name such as Europe/Berlin`);
  const fields = written.replace(ZONE, "").match(/\S+/g) ?? [];
  const isNickname = fields.length === 1 && fields[0].startsWith("@");
  if (!isNickname && fields.length !== FIELDS.length)
    reject(`expected five cron fields, such as 0 3 * * SAT, but found ${fields.length}`);
  const cron = isNickname ? fields[0] : FIELDS.map((field, at) => translated(fields[at], field)).join(" ");
  const schedule = cron === written ? { cron } : { cron, written };
  if (firstRun(schedule, fields) === undefined) reject("it never matches");
  return schedule;
}

/** The first scheduled time after `afterMs`. `undefined`: never. */
export function nextByCron({ cron, written = "" }: CronSchedule, afterMs: number): number | undefined {
  const timezone = zoneOf(written);
  const options = timezone === undefined ? { utcOffset: 0 } : { timezone };
  return new Cron(cron, { ...options, mode: "5-part", paused: true }).nextRun(new Date(afterMs))?.getTime();
}

/** `undefined`: UTC. That includes `Local`, because the nodes of a cluster may be in different zones. */
function zoneOf(written: string): string | undefined {
  const zone = ZONE.exec(written)?.[1];
  return zone === "" || zone === "Local" ? undefined : zone;
}

function isTimeZone(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat("en", { timeZone });
    return true;
  } catch {
    return false;
  }
}

/** Items that Vault does not have, such as `L`, are left to croner. */
function translated(text = "", { min, max }: Field): string {
  const items = text.split(",").filter((item) => item !== "");
  const results = items.map((item) => {
    const parts = ITEM.exec(item.replace(/(?<=^|[-/])\+(?=\d)/g, ""));
    if (!parts) return item;
    const [, first, end, stepText] = parts;
    // croner reads a range from 0 to SUN as the whole week.
    const last = Number(first) === 0 && end?.toLowerCase() === "sun" ? "0" : end;
    // Every step beyond the field selects only the first value.
    const step = Math.min(Number(stepText ?? 1), max - min + 1);
    if (first === undefined) return step === 1 ? "*" : `*/${step}`;
    if (stepText !== undefined) return `${first}-${last ?? max}/${step}`;
    return last === undefined ? first : `${first}-${last}`;
  });
  // If one day field has a wildcard, only the other counts. Otherwise, a day may match either.
  return results.includes("*") ? "*" : results.join(",") || text;
}

function firstRun(schedule: CronSchedule, fields: readonly string[]): number | undefined {
  try {
    return nextByCron(schedule, Date.UTC(2026, 0));
  } catch (error) {
    const at = FIELDS.findIndex(({ key }) => key === (error as { field?: string }).field);
    const field = FIELDS[at];
    if (!field) return reject("expected five cron fields, such as 0 3 * * SAT");
    return reject(
      `invalid ${field.name} ${JSON.stringify(fields[at])}: use values from ${field.min} to ${field.max}, ascending ranges, and steps of 1 or more`,
    );
  }
}

function reject(reason: string): never {
  return throwInvalid(`could not parse rotation_schedule: ${reason}`);
}
