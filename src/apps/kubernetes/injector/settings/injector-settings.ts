// Validates the injector's settings, so that a mistake fails its startup rather than every pod's.
import type { TlsVersion } from "#config/listener/tls.ts";
import { type HostPort, parseHostPort } from "#lib/address/host-port.ts";
import { opensslCipherNames } from "#lib/base/cipher-suites.ts";
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import type { LogFormat } from "#lib/base/log-line.ts";
import { LOG_LEVELS, type LogLevel } from "#lib/base/logger.ts";
import { cleanPem } from "#lib/base/pem.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import type { InjectionDefaults } from "../pod/inject-agent.ts";
import { canonicalQuantity } from "../pod/quantity.ts";
import { type FlagName, type FlagTexts, nameOf } from "./injector-flags.ts";

export interface InjectorSettings {
  readonly address: HostPort;
  readonly log: { readonly level: LogLevel; readonly format: LogFormat };
  readonly tls: {
    /** Name of the MutatingWebhookConfiguration that has to trust the injector. */
    readonly webhookName: string | undefined;
    readonly hosts: readonly string[];
    readonly files: CertificateFiles | undefined;
    readonly minVersion: TlsVersion;
    readonly ciphers: string | undefined;
  };
  readonly metricsPath: string | undefined;
  readonly defaults: InjectionDefaults;
}

export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string | undefined;
}

const LEVELS: Readonly<Record<string, LogLevel>> = { err: "error", warning: "warn", notice: "info" };
const QUANTITIES = [
  "cpu-request",
  "cpu-limit",
  "memory-request",
  "memory-limit",
  "ephemeral-storage-request",
  "ephemeral-storage-limit",
] as const;
const SWITCHES = [
  "revoke-on-shutdown",
  "run-as-same-user",
  "set-security-context",
  "template-config-exit-on-retry-failure",
] as const;

/** @throws Error naming flag and variable */
export function injectorSettings(texts: FlagTexts): InjectorSettings {
  checkAgentFlags(texts);
  const address = parseHostPort(texts.listen);
  if (typeof address === "string") throw wrong("listen", address);
  const level = LEVELS[texts["log-level"].toLowerCase()] ?? texts["log-level"].toLowerCase();
  if (!LOG_LEVELS.includes(level as LogLevel)) throw wrong("log-level", `must be ${LOG_LEVELS.join(", ")}`);
  const path = texts["telemetry-path"];
  if (path !== "" && !path.startsWith("/")) throw wrong("telemetry-path", "must begin with /");
  return {
    address,
    log: { level: level as LogLevel, format: texts["log-format"] === "json" ? "json" : "standard" },
    tls: tlsSettings(texts),
    metricsPath: path || undefined,
    defaults: { annotations: defaultAnnotations(texts), serverCa: serverCa(texts["vault-cacert-bytes"]) },
  };
}

function checkAgentFlags(texts: FlagTexts): void {
  if (texts["vault-address"] === "")
    throw wrong("vault-address", "is required: the server's URL, as pods reach it");
  if (!URL.canParse(texts["vault-address"]))
    throw wrong("vault-address", "must be a URL, such as https://vault.vault.svc:8200");
  if (!["map", "json"].includes(texts["default-template"]))
    throw wrong("default-template", "must be map or json");
  for (const name of QUANTITIES) {
    if (texts[name] !== "" && canonicalQuantity(texts[name]) === undefined)
      throw wrong(name, "must be a quantity, such as 250m or 128Mi");
  }
  for (const name of SWITCHES) {
    if (!["true", "false", "1", "0"].includes(texts[name].toLowerCase()))
      throw wrong(name, "must be true or false");
  }
  for (const name of ["auth-min-backoff", "auth-max-backoff"] as const) {
    const fault = parseDurationMs(texts[name]);
    if (typeof fault === "string") throw wrong(name, describeDurationFault(fault));
  }
  for (const name of ["run-as-user", "run-as-group", "template-max-connections-per-host"] as const) {
    if (!/^\d*$/.test(texts[name])) throw wrong(name, "must be a whole number");
  }
}

function tlsSettings(texts: FlagTexts): InjectorSettings["tls"] {
  const certificate = texts["tls-cert-file"];
  const key = texts["tls-key-file"];
  if ((certificate === "") !== (key === "")) {
    throw wrong(
      certificate === "" ? "tls-cert-file" : "tls-key-file",
      "is missing: set both certificate and key",
    );
  }
  const suites = texts["tls-cipher-suites"].split(",").filter((name) => name !== "");
  const ciphers = opensslCipherNames(suites);
  if (suites.length > 0 && ciphers === undefined) {
    throw wrong("tls-cipher-suites", "names a cipher suite that is unknown or no longer secure");
  }
  const version = texts["tls-min-version"];
  if (!/^tls1[0-3]$/.test(version)) throw wrong("tls-min-version", "must be tls12 or tls13");
  return {
    webhookName: texts["tls-auto"] || undefined,
    hosts: texts["tls-auto-hosts"].split(",").flatMap((name) => name.trim() || []),
    files:
      certificate === ""
        ? undefined
        : { certificate, key, authority: texts["tls-ca-cert-file"] || undefined },
    // Node supports nothing older than TLS 1.2, which also satisfies lower minimums.
    minVersion: version === "tls13" ? "TLSv1.3" : "TLSv1.2",
    ciphers,
  };
}

/** The defaults of vault-k8s for annotations that a pod does not have. */
function defaultAnnotations(texts: FlagTexts): Readonly<Record<string, string>> {
  return {
    service: texts["vault-address"],
    "auth-type": texts["vault-auth-type"],
    "auth-path": texts["vault-auth-path"],
    namespace: texts["vault-namespace"],
    "proxy-address": texts["proxy-address"],
    "agent-image": texts["vault-image"],
    "image-without-shell": texts["image-without-shell"],
    "agent-requests-cpu": texts["cpu-request"],
    "agent-requests-mem": texts["memory-request"],
    "agent-requests-ephemeral": texts["ephemeral-storage-request"],
    "agent-limits-cpu": texts["cpu-limit"],
    "agent-limits-mem": texts["memory-limit"],
    "agent-limits-ephemeral": texts["ephemeral-storage-limit"],
    "agent-revoke-on-shutdown": texts["revoke-on-shutdown"],
    "agent-revoke-grace": "5",
    "agent-run-as-user": texts["run-as-user"],
    "agent-run-as-group": texts["run-as-group"],
    "agent-run-as-same-user": texts["run-as-same-user"],
    "agent-set-security-context": texts["set-security-context"],
    "agent-inject-default-template": texts["default-template"],
    "agent-cache-listener-port": "8200",
    "agent-cache-use-auto-auth-token": "true",
    "secret-volume-path": "/vault/secrets",
    "log-level": "info",
    "log-format": "standard",
    "auth-min-backoff": texts["auth-min-backoff"],
    "auth-max-backoff": texts["auth-max-backoff"],
    "agent-disable-idle-connections": texts["disable-idle-connections"],
    "agent-disable-keep-alives": texts["disable-keep-alives"],
    "template-config-exit-on-retry-failure": texts["template-config-exit-on-retry-failure"],
    "template-static-secret-render-interval": texts["template-static-secret-render-interval"],
    "template-max-connections-per-host": texts["template-max-connections-per-host"],
  };
}

/** Also accepts base64-encoded PEM, which is easier to set in a chart. */
function serverCa(text: string): string {
  if (text === "" || holdsCertificates(text)) return cleanPem(text);
  throw wrong("vault-cacert-bytes", "contains no certificate: set it to PEM, or PEM in Base64");
}

function wrong(flag: FlagName, reason: string): Error {
  return new Error(`${nameOf(flag)} ${reason}`);
}
