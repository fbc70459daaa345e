// sys/pprof: profiles of this node. Go-only profiles are rejected with a list of the supported ones.
import { utf8 } from "#lib/base/bytes.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { systemPath, systemReads } from "../model/system-path.ts";
import type { ProfileKind, TelemetryService } from "./telemetry-service.ts";

const FIELDS = {
  seconds: seconds("Duration of the measurement. At most 60 seconds."),
  debug: apiOnly(text("Accepted for compatibility.")),
};

/** Requests time out after 90 seconds. */
const MAX_SECONDS = 60;

interface Measured {
  readonly name: string;
  readonly kind: ProfileKind;
  readonly defaultSeconds: number;
  readonly summary: string;
}

const MEASURED: readonly Measured[] = [
  {
    name: "profile",
    kind: "cpu",
    defaultSeconds: 30,
    summary: "CPU profile of this node's threads.",
  },
  {
    name: "heap",
    kind: "heap",
    defaultSeconds: 2,
    summary: "Heap profile: memory that was allocated during the measurement and is still in use.",
  },
  {
    name: "allocs",
    kind: "allocs",
    defaultSeconds: 2,
    summary: "Allocation profile: all memory that was allocated during the measurement.",
  },
];
const OF_GO = ["block", "goroutine", "mutex", "symbol", "threadcreate", "trace"];

const HERE = { access: "token", runsOn: "asked" } as const;

export function profilePaths(telemetry: TelemetryService): AnyPath<unknown>[] {
  return [
    systemPath({
      ...HERE,
      pattern: "pprof",
      summary: "List of profiles.",
      operations: { read: systemReads(() => plain(overview())) },
    }),
    systemPath({
      ...HERE,
      pattern: "pprof/cmdline",
      summary: "The command that started this node.",
      operations: { read: systemReads(async () => plain(await telemetry.commandLine())) },
    }),
    ...MEASURED.map(({ name, kind, defaultSeconds, summary }) =>
      systemPath(FIELDS, {
        ...HERE,
        pattern: `pprof/${name}`,
        summary,
        operations: {
          read: systemReads(async ({ fields }) => {
            const requestedSeconds = fields.seconds || defaultSeconds;
            if (requestedSeconds > MAX_SECONDS) throwInvalid(`seconds must be at most ${MAX_SECONDS}`);
            const body = await telemetry.profile(kind, requestedSeconds);
            return { raw: { contentType: "application/octet-stream", body } };
          }),
        },
      }),
    ),
    ...OF_GO.map((name) =>
      systemPath(FIELDS, {
        ...HERE,
        pattern: `pprof/${name}`,
        summary: "Not available: Node.js has no such profile.",
        operations: {
          read: systemReads(() => {
            throw new VaultError(
              "not_found",
              `Node.js has no profile "${name}": available profiles are ${names().join(", ")}`,
            );
          }),
        },
      }),
    ),
  ];
}

function names(): string[] {
  return ["cmdline", ...MEASURED.map(({ name }) => name)];
}

function overview(): string {
  const lines = MEASURED.map(({ name, summary }) => `${name.padEnd(8)} ${summary}`);
  return `${["cmdline  The command that started this node.", ...lines].join("\n")}\n`;
}

function plain(body: string): Response {
  return { raw: { contentType: "text/plain; charset=utf-8", body: utf8(body) } };
}
