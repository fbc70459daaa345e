// Decides whether a token from before a reload or restart may be used. The token of a replaced login may
// have more permissions than the new login, or than new listeners, sinks and templates are meant to get.
import { readFileSync } from "node:fs";
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import type { AgentSettings } from "../settings/agent-settings.ts";
import { namespacePart } from "../settings/settings-parts.ts";

export interface FallbackScope {
  /** Identifies the login that created the token. */
  readonly login: string;
  /** Identifies everything that was configured to use the token. */
  readonly consumers: string;
}

export interface LoginIdentity {
  readonly settings: string;
  /** Identifies the role ID or token in the method's file. Undefined if there is no such file. */
  readonly subject?: string | undefined;
}

/** The setting with the file that decides whose token a method gets. Other credentials rotate. */
const SUBJECT_FILES: Readonly<Record<string, string>> = {
  approle: "role_id_file_path",
  token_file: "token_file_path",
};

export function identityOf(settings: AgentSettings): LoginIdentity {
  const { type = "", config } = settings.autoAuth?.method ?? {};
  const subject = contentOf(config?.get(SUBJECT_FILES[type] ?? ""))?.trim();
  return { settings: digest(loginPart(settings)), subject: subject ? digest(subject) : undefined };
}

/** A missing file is no difference, since only the init container may have it. */
export function isSameLogin(a: LoginIdentity, b: LoginIdentity): boolean {
  return a.settings === b.settings && (!a.subject || !b.subject || a.subject === b.subject);
}

export function scopeOf(settings: AgentSettings): FallbackScope {
  return { login: digest(loginPart(settings)), consumers: digest(consumerPart(settings)) };
}

/** Whether a token from the settings of `origin` must be withheld under those of `next`. */
export function exceeds(next: FallbackScope, origin: FallbackScope): boolean {
  return next.login !== origin.login && next.consumers !== origin.consumers;
}

const digest = (text: string): string => encodeBase64(digestOf("sha2-256", utf8(text)));

/**
 * Without the settings for retries and for deleting files, which do not affect the token. Persistent caches
 * store its digest, so a change of the format causes a new login.
 */
function loginPart({ autoAuth, vault }: AgentSettings): string {
  const { type, mountPath, namespace = vault.namespace, config = [] } = autoAuth?.method ?? {};
  const credentials = [...config].filter(([key]) => !key.startsWith("remove_"));
  return JSON.stringify([type, mountPath, namespacePart(namespace), credentials.toSorted()]);
}

function consumerPart(settings: AgentSettings): string {
  const { autoAuth, listeners, broker, ownToken, templates, envTemplates, exec, persist } = settings;
  const texts = [...templates, ...envTemplates];
  const authorities = [...listeners, broker].map((listener) => listener?.tls?.clientCaFile);
  const files = [...texts.map(({ source }) => source), ...authorities].map(contentOf);
  return JSON.stringify([autoAuth?.sinks, listeners, broker, ownToken, texts, exec, persist, files]);
}

function contentOf(path: string | undefined): string | undefined {
  try {
    return path && readFileSync(path, "utf8");
  } catch {
    // The template, listener or login reports the error.
    return undefined;
  }
}
