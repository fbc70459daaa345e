// A node's metrics, logs and state, served locally. Every path needs a token, unless a listener allows
// metrics or in-flight requests without one.
import type { LogFormat } from "#lib/base/log-line.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { loggerPaths, logLevelOf } from "./log-paths.ts";
import { profilePaths } from "./profile-paths.ts";
import type { TelemetryService } from "./telemetry-service.ts";

const METRICS = {
  format: text('"prometheus" or "openmetrics". Default: Vault\'s JSON format.'),
  nodes: boolean("Return the request counts and disk use of every member instead."),
};
const HERE = { access: "token", runsOn: "asked" } as const;

export function nodeTelemetryPaths(telemetry: TelemetryService): AnyPath<unknown>[] {
  return [
    systemPath(METRICS, {
      ...HERE,
      opening: "metrics",
      // Alerts about a lost quorum need the metrics of the remaining nodes.
      withoutLeader: "after-contact",
      pattern: "metrics",
      summary: "Metrics of this node.",
      operations: {
        read: systemReads(async ({ fields, request }) =>
          fields.nodes
            ? { data: { nodes: await telemetry.nodeFigures() } }
            : telemetry.metrics({ format: fields.format, accept: request.headers.get("accept") }),
        ),
      },
    }),
    systemPath({
      ...HERE,
      opening: "in-flight requests",
      pattern: "in-flight-req",
      summary: "The requests that this node is serving.",
      operations: { read: systemReads(async () => ({ data: await telemetry.inFlight(), bare: true })) },
    }),
    systemPath({
      ...HERE,
      pattern: "host-info",
      summary: "Information about this node's host.",
      operations: { read: systemReads(async () => ({ data: await telemetry.hostInfo() })) },
    }),
    systemPath({
      ...HERE,
      pattern: "config/state/sanitized",
      summary: "The configuration of this node, without secrets.",
      operations: { read: systemReads(() => ({ data: telemetry.configuration() })) },
    }),
    ...loggerPaths(telemetry.loggers),
    monitorPath(telemetry),
    ...profilePaths(telemetry),
  ];
}

const FIELDS = {
  log_level: text("trace, debug, info, warn or error. Default: info."),
  log_format: text("standard or json. Default: standard."),
};

function monitorPath(telemetry: TelemetryService): AnyPath<unknown> {
  return systemPath(FIELDS, {
    access: "token",
    runsOn: "asked",
    pattern: "monitor",
    summary: "Stream the log of this node.",
    operations: { read: systemReads((call) => monitor(telemetry, call)) },
  });
}

async function monitor(telemetry: TelemetryService, call: SystemReadCall<typeof FIELDS>): Promise<Response> {
  const { fields } = call;
  const word = fields.log_level ?? "";
  const level = logLevelOf(word);
  // As in Vault, sys/monitor does not accept "notice".
  if (level === undefined || word.toLowerCase().trim() === "notice") throwInvalid("unknown log level");
  const lines = await telemetry.monitor(level, requireFormat(fields.log_format));
  return {
    raw: { contentType: "text/plain; charset=utf-8", body: lines.pipeThrough(whileAuthorized(call)) },
  };
}

/** Closes the stream before the first line that the caller may no longer read. */
function whileAuthorized(call: SystemReadCall<typeof FIELDS>): TransformStream<Uint8Array, Uint8Array> {
  return new TransformStream({
    transform(line, controller) {
      try {
        call.authorizeAgain();
        controller.enqueue(line);
      } catch (error) {
        if (!(error instanceof VaultError)) throw error;
        controller.terminate();
      }
    },
  });
}

function requireFormat(word: string | undefined): LogFormat {
  if (word === undefined || word === "" || word === "standard") return "standard";
  if (word === "json") return "json";
  throwInvalid("unknown log format");
}
