// `server -dev`: initializes and unseals a preconfigured cluster, and stores the root token for the CLI.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type DevSettings, devSettings } from "#config/dev.ts";
import type { ConfigSource } from "#config/files/config-sources.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { isSelfInitPending } from "#core/sealing/self-init-record.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { singleQuotedWord } from "#lib/base/shell-word.ts";
import type { ConfigProblem } from "#lib/config-reader/config-problem.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import type { ServerFlags } from "../server-flags.ts";
import type { RunningServer } from "./running-server.ts";

type DevTls = Readonly<Awaited<ReturnType<typeof makeTls>>>;

const SELF_INIT_POLL_MS = 50;

export class DevMode {
  readonly #settings: DevSettings;
  readonly #flags: ServerFlags;
  readonly #tls: DevTls | undefined;

  private constructor(flags: ServerFlags, settings: DevSettings, tls: DevTls | undefined) {
    this.#flags = flags;
    this.#settings = settings;
    this.#tls = tls;
  }

  static async prepare(flags: ServerFlags): Promise<DevMode> {
    const tls = flags.devTls && (await makeTls(flags.devTls));
    const input = { rootTokenId: flags.devRootTokenId, listenAddress: flags.devListenAddress, tls };
    return new DevMode(flags, devSettings(input, process.env), tls);
  }

  get source(): ConfigSource {
    return this.#settings.source;
  }

  get errors(): readonly ConfigProblem[] {
    return this.#settings.errors;
  }

  /** Also prints the next steps. */
  async begin(server: RunningServer, config: ServerConfig, stopping: AbortSignal): Promise<void> {
    const rootTokenId = this.#settings.rootToken && utf8Text(this.#settings.rootToken.reveal());
    const { rootToken, unsealKey } = await server.initializeForDev({
      rootTokenId,
      kv: this.#flags.devKv,
      selfInit: config.selfInit && { keepsRootToken: true },
    });
    // Scripts take the start message as the sign that the server is ready.
    while (!stopping.aborted && isSelfInitPending(server.cluster.store)) await delay(SELF_INIT_POLL_MS);
    if (stopping.aborted) return;
    if (this.#flags.devStoresToken) storeToken(rootToken);
    process.stdout.write(this.#startMessage({ address: config.addresses.apiAddr, rootToken, unsealKey }));
  }

  #startMessage({
    address,
    rootToken,
    unsealKey,
  }: {
    address: string;
    rootToken: string;
    unsealKey: string;
  }): string {
    const exports = [`$ export VAULT_ADDR=${singleQuotedWord(address)}`];
    if (this.#tls) exports.push(`$ export VAULT_CACERT=${singleQuotedWord(this.#tls.certFile)}`);
    if (!this.#flags.devStoresToken) exports.push(`$ export VAULT_TOKEN=${singleQuotedWord(rootToken)}`);
    return (
      "WARNING! dev mode is enabled! The server keeps everything in memory and is unsealed\nwith a " +
      "single " +
      `key.${this.#flags.devStoresToken ? " The CLI is already logged in with the root token." : ""}\n\nYou ` +
      "may need to set the following environment " +
      `variables:\n\n${exports.map((line) => `    ${line}`).join("\n")}\n\nUse the unseal key and root ` +
      "token below to unseal the server after sealing it,\nor to log in again.\n\nUnseal Key: " +
      `${unsealKey}\nRoot Token: ${rootToken}\n\nDevelopment mode should NOT be used in production ` +
      "installations!\n\n"
    );
  }
}

/** The file that the command line's token helper reads. An existing one is replaced, as by Vault. */
function storeToken(token: string): void {
  try {
    writeSecret(join(homedir(), ".vault-token"), token);
  } catch (error) {
    process.stderr.write(`could not store the root token: ${(error as Error).message}\n`);
  }
}

async function makeTls(wanted: NonNullable<ServerFlags["devTls"]>) {
  const directory = wanted.directory ?? mkdtempSync(join(tmpdir(), "vault-tls"));
  mkdirSync(directory, { recursive: true });
  const tls = { certFile: join(directory, "vault-ca.pem"), keyFile: join(directory, "vault-key.pem") };
  const made = await makeSelfSignedCertificate({
    names: ["localhost", ...wanted.names],
    addresses: ["127.0.0.1", "::1"],
  });
  writeFileSync(tls.certFile, made.certificatePem, { mode: 0o644 });
  writeSecret(tls.keyFile, made.keyPem);
  return tls;
}

/** Replaces an existing file, which would keep its permissions. */
function writeSecret(path: string, text: string): void {
  rmSync(path, { force: true });
  writeFileSync(path, text, { mode: 0o600, flag: "wx" });
}
