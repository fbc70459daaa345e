// Shared by the tests of ssh.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { foreignTool, runTool } from "../../../compatibility/foreign-tool.ts";

/** Made by ssh-keygen for these tests. */
export const USER_KEY =
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGZyhDoIrQRDCd0MlfFzV6oGjhEUCDstga/KwVB1N+XJ ann@laptop";

/** An issuer's key pair, likewise. */
export const ISSUER_SECRET = `-----BEGIN OPENSSH PRIVATE KEY-----
b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW
QyNTUxOQAAACDuUIdQW332UxzGS+8Qf39LHGawlbtOqX9FidQpU0Mu6AAAAIgDu0OcA7tD
nAAAAAtzc2gtZWQyNTUxOQAAACDuUIdQW332UxzGS+8Qf39LHGawlbtOqX9FidQpU0Mu6A
AAAEDa+FJAPyorOxpY3mFjXnMqT/lIQ2QevqvOkkD/0VZce+5Qh1BbffZTHMZL7xB/f0sc
ZrCVu06pf0WJ1ClTQy7oAAAAAmNhAQID
-----END OPENSSH PRIVATE KEY-----
`;
export const ISSUER_PUBLIC =
  "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIO5Qh1BbffZTHMZL7xB/f0scZrCVu06pf0WJ1ClTQy7o ca";

export const sshKeygen = foreignTool("ssh-keygen");

/** A core with ssh at `ssh/`. */
export function withSsh(): Promise<TestCore> {
  return aCore({ engines: [sshEngine], mounts: [{ path: "ssh/", type: "ssh" }] });
}

export const USER_ROLE = {
  key_type: "ca",
  allow_user_certificates: true,
  allowed_users: "ann,bob",
  default_user: "ann",
  default_extensions: { "permit-pty": "" },
  ttl: "1h",
};

/** A core with an issuer and the role `web`. */
export async function withRole(
  role: object = {},
  issuer: object = { key_type: "ed25519" },
): Promise<TestCore> {
  const core = await withSsh();
  await done(core.post("ssh/config/ca", issuer as never));
  await done(core.post("ssh/roles/web", { ...USER_ROLE, ...role } as never));
  return core;
}

async function done(response: Promise<{ status: number; errors: readonly string[] }>): Promise<void> {
  const { status, errors } = await response;
  if (status > 204) throw new Error(errors.join());
}

/** Runs `use` with a folder of its own. */
export async function inFolder<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "coffer-ssh-"));
  try {
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** The description that ssh-keygen gives of a certificate. It fails for one with a wrong signature. */
export function describeCertificate(signedKey: string): Promise<string> {
  return inFolder((folder) => {
    const file = join(folder, "id-cert.pub");
    writeFileSync(file, signedKey);
    return runTool("ssh-keygen", ["-L", "-f", file], { env: { TZ: "UTC" } });
  });
}
