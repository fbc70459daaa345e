// Health checks that are written with `printf` or in a load balancer's settings often end their lines with a
// bare line feed. Other requests must not, because a proxy could find other boundaries in them (smuggling).
import type { Socket } from "node:net";
import { PROBE_TARGET } from "./admission/probe-paths.ts";

const REQUEST_LINE = /^(GET|HEAD) (\S+) HTTP\/1\.[01]$/;
const HAS_BODY = /^(?:content-length|transfer-encoding):/i;

/**
 * Repairs a probe without a body if it is all that the connection has received. The repaired request closes
 * the connection, so nothing can follow it.
 */
export function probeWithCrlf(
  packet: Buffer | undefined,
  { bytesRead }: Socket,
): { readonly method: string; readonly bytes: Buffer } | undefined {
  if (packet?.length !== bytesRead) return undefined;
  const text = packet.toString("latin1");
  const lines = text.split(/\r?\n/);
  const [first = "", ...headers] = lines.slice(0, lines.indexOf(""));
  const [, method, target = ""] = REQUEST_LINE.exec(first) ?? [];
  const rest = lines.slice(headers.length + 1);
  const isWhole = rest.length >= 2 && rest.every((line) => line === "");
  if (!method || !isWhole || !PROBE_TARGET.test(target) || !/(?<!\r)\n/.test(text)) return undefined;
  if (headers.some((line) => HAS_BODY.test(line))) return undefined;
  const kept = headers.filter((line) => !/^connection:/i.test(line));
  return { method, bytes: Buffer.from([first, ...kept, "Connection: close", "", ""].join("\r\n"), "latin1") };
}
