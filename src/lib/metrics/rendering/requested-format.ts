// The format of metrics that a request asks for, as Vault decides it.
import type { TextFormat } from "./prometheus-text.ts";

export interface FormatRequest {
  /** The query parameter. */
  readonly format?: string | undefined;
  readonly accept?: string | undefined;
}

/**
 * The formats that Prometheus requests first, depending on its version and settings (native histograms:
 * protobuf). The response always has the old text format, which Prometheus accepts too.
 */
const PROMETHEUS =
  /^(?:application\/openmetrics-text|application\/vnd\.google\.protobuf|prometheus\/telemetry|text\/plain; ?version=)/i;

/** Undefined: Vault's JSON. */
export function textFormatOf({ format, accept = "" }: FormatRequest): TextFormat | "unknown" | undefined {
  if (format === "prometheus" || format === "openmetrics") return format;
  if (format !== undefined && format !== "") return "unknown";
  return PROMETHEUS.test(accept) ? "prometheus" : undefined;
}
