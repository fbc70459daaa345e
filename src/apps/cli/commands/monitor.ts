// `monitor`: a server's log messages as they are written.
import { textFlag } from "#lib/base/flags/flag.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";

const LEVELS = ["trace", "debug", "info", "warn", "error"];
const FORMATS = ["standard", "json"];

export const monitor = defineCommand({
  summary: "Stream log messages from a server",
  description:
    "Streams the server's log until interrupted. The level can be more verbose than the server's log level.",
  examples: [["Watch at debug level:", "monitor -log-level=debug"]],
  flags: {
    "log-level": textFlag("trace, debug, info, warn or error. The default is info.", { choices: LEVELS }),
    "log-format": textFlag("Log format: standard or json. The default is standard.", { choices: FORMATS }),
  },
  output: "plain",
  async run(call) {
    const level = (call.flags["log-level"] ?? "info").toLowerCase();
    const format = (call.flags["log-format"] ?? "standard").toLowerCase();
    if (!LEVELS.includes(level))
      throw new CliError(`${level} is an unknown log level. Valid log levels are: [${LEVELS.join(" ")}]`);
    if (!FORMATS.includes(format))
      throw new CliError(`${format} is an unknown log format. Valid log formats are: [${FORMATS.join(" ")}]`);
    const query = [
      ["log_level", level],
      ["log_format", format],
    ] as const;
    const stream = await call.request("Error starting monitor", (client) =>
      client.stream({ method: "GET", path: "sys/monitor", query }),
    );
    call.terminal.endWithReader();
    const decoder = new TextDecoder();
    for await (const part of stream as AsyncIterable<Uint8Array>) {
      call.terminal.out(decoder.decode(part, { stream: true }));
    }
    throw new CliError("the server closed the stream", 2);
  },
});
