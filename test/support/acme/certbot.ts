// Debian's certbot with folders of its own, as on one host.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runTool } from "../../compatibility/foreign-tool.ts";

export interface CertbotOptions {
  readonly server: string;
  /** PEM of the server's own certificate. */
  readonly trusted: string;
  readonly name: string;
  /** Where certbot shows the proof by itself (`http-01`); absent: `publish` is told of a record of the DNS. */
  readonly address?: string;
}

const TIMEOUT_SECONDS = 90;

export class Certbot implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-certbot-"));
  readonly #options: CertbotOptions;

  constructor(options: CertbotOptions) {
    this.#options = options;
    writeFileSync(join(this.folder, "server.pem"), options.trusted);
    mkdirSync(join(this.folder, "dns"));
    const hook = '#!/bin/sh\nprintf %s "$CERTBOT_VALIDATION" > "$(dirname "$0")/dns/$CERTBOT_DOMAIN"\n';
    writeFileSync(join(this.folder, "hook"), hook, { mode: 0o700 });
  }

  /** @throws Error with everything that it printed */
  run(command: string, ...args: readonly string[]): Promise<string> {
    const folders = ["config", "work", "logs"].map((name) => `--${name}-dir=${join(this.folder, name)}`);
    const all = [command, "--non-interactive", "--server", this.#options.server, ...folders, ...args];
    return runTool("timeout", [String(TIMEOUT_SECONDS), "certbot", ...all], {
      env: { REQUESTS_CA_BUNDLE: join(this.folder, "server.pem") },
    });
  }

  register(binding: { readonly id: string; readonly key: string }): Promise<string> {
    const { id, key } = binding;
    const options = ["--agree-tos", "--register-unsafely-without-email"];
    return this.run("register", ...options, "--eab-kid", id, "--eab-hmac-key", key);
  }

  get(): Promise<string> {
    const { address, name } = this.#options;
    const proof = address
      ? ["--standalone", "--http-01-address", address]
      : ["--manual", "--preferred-challenges", "dns", "--manual-auth-hook", join(this.folder, "hook")];
    return this.run("certonly", "--cert-name", "own", "--domain", name, "--force-renewal", ...proof);
  }

  renew(): Promise<string> {
    return this.run("renew", "--force-renewal", "--no-random-sleep-on-renew");
  }

  revoke(): Promise<string> {
    return this.run("revoke", "--cert-name", "own", "--no-delete-after-revoke");
  }

  /** The certificate and those above it, in PEM. */
  get chain(): string {
    return readFileSync(join(this.folder, "config/live/own/fullchain.pem"), "utf8");
  }

  /** Of the DNS, as the hook has written it. */
  textOf(domain: string): string | undefined {
    try {
      return readFileSync(join(this.folder, "dns", domain.replace(/^_acme-challenge\./, "")), "utf8");
    } catch {
      return undefined;
    }
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
