// A message in the format that programs send to their own machine's syslog: RFC 3164 §4.1 without the host
// name, like syslog(3).
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import type { SyslogTarget } from "./socket-target.ts";

const INFORMATIONAL = 6;
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** @param at shown in local time */
export function syslogLine(
  { facility, tag }: Omit<SyslogTarget, "kind">,
  line: Uint8Array,
  at: Date,
): Uint8Array {
  const time = [at.getHours(), at.getMinutes(), at.getSeconds()].map((part) => String(part).padStart(2, "0"));
  const day = `${MONTHS[at.getMonth()]} ${String(at.getDate()).padStart(2)}`;
  const head = `<${facility * 8 + INFORMATIONAL}>${day} ${time.join(":")} ${tag}[${process.pid}]: `;
  return concatBytes(utf8(head), line);
}
