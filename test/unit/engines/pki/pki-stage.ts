// Shared by the tests of pki.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { aCore, type CoreOptions } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { runTool } from "../../../compatibility/foreign-tool.ts";

export { openssl } from "#test/openssl.ts";

/** A core with pki at `pki/`, and at `below/` for intermediates. Certificates may live for ten years. */
export function withPki(options: CoreOptions = {}): Promise<TestCore> {
  const config = { maxTtlSeconds: 10 * 365 * 86_400 };
  return aCore({
    engines: [pkiEngine],
    mounts: [
      { path: "pki/", type: "pki", config },
      { path: "below/", type: "pki", config },
    ],
    ...options,
  });
}

/** The answer's data. Fails for a refusal. */
export async function done(response: Promise<TestResponse>): Promise<TestResponse["data"]> {
  const { status, errors, data } = await response;
  assert.ok(status < 300, `${status} ${errors.join()}`);
  return data;
}

export const ROOT = { common_name: "Example Root", key_type: "ec", ttl: "87600h" };

/** A core with a root and the role `web` for hosts below example.org. */
export async function withRole(role: object = {}, options: CoreOptions = {}): Promise<TestCore> {
  const core = await withPki(options);
  await done(core.post("pki/root/generate/internal", ROOT));
  const web = { key_type: "ec", allowed_domains: "example.org", allow_subdomains: true, ...role };
  await done(core.post("pki/roles/web", web as never));
  return core;
}

/** For programs that check times: the core's clock stands still. */
export function atTime({ clock }: TestCore): string[] {
  return ["-attime", String(Math.floor(clock.wallMs() / 1000) + 1)];
}

/** Runs openssl with files of these contents in a folder of its own. */
export async function withFiles(
  files: Readonly<Record<string, string | Uint8Array>>,
  args: readonly string[],
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-pki-"));
  try {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    return await runTool("openssl", [...args], { cwd: folder });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A signing request that openssl makes, and the key of it. */
export async function signingRequest(subject: string, extensions: readonly string[] = []): Promise<string> {
  const more = extensions.flatMap((extension) => ["-addext", extension]);
  return withFiles({}, [
    ...["req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"],
    ...["-keyout", "key.pem", "-subj", subject, ...more],
  ]);
}
