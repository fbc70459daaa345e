// Programs that speak the API of a cloud's store, and keep what they were given when they end. The gate goes without them: the tests
// there have moto and fakes.
//   DynamoDB: `npm install --prefix ~/.cache/coffer-tests/dynalite dynalite` (https://github.com/architect/dynalite)
//   Azure Blob Storage: `.ci/install --nightly` (https://github.com/Azure/Azurite)
//   Google Cloud Storage: ~/.cache/coffer-tests/fake-gcs-server (https://github.com/fsouza/fake-gcs-server)
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { FakeVault } from "../../fakes/fake-vault.ts";
import { freePort } from "../../server/free-port.ts";
import { PrintingProcess } from "../../server/printing-process.ts";
import { until } from "../../until.ts";
import type { StoreServer } from "./store-server.ts";

interface Emulator {
  /** Below the folder of installed programs. */
  readonly path: string;
  readonly argsFor: (port: number, folder: string) => readonly string[];
  /** The lines of a storage block besides its endpoint. */
  readonly settings: readonly string[];
  readonly endpointPath?: string;
  /** Default: SIGKILL. */
  readonly endsBy?: NodeJS.Signals;
}

const INSTALLED = join(homedir(), ".cache/coffer-tests");
const BUCKET = "secrets";
/** Everybody knows it (https://learn.microsoft.com/azure/storage/common/storage-connect-azurite). */
export const AZURITE_ACCOUNT = "devstoreaccount1";
export const AZURITE_KEY =
  "Eby8vdM02xNOcqFlqUwJPLlmEtlCDXJ1OUzFT50uSRZ6IFsuFq2UVErCz4I6tq/K1SZFPTOtr/KBHBeksoGMGw==";

const EMULATORS = {
  dynamodb: {
    path: "dynalite/node_modules/dynalite/cli.js",
    argsFor: (port, folder) => ["--host", "127.0.0.1", "--port", String(port), "--path", folder],
    settings: ['access_key = "coffer"', 'secret_key = "coffer-secret"'],
  },
  azure: {
    path: "azurite/node_modules/azurite/dist/src/blob/main.js",
    argsFor: (port, folder) => [
      ...["--blobHost", "127.0.0.1", "--blobPort", String(port)],
      ...["--location", folder, "--disableTelemetry", "--silent"],
    ],
    settings: [
      `accountName = "${AZURITE_ACCOUNT}"`,
      `accountKey = "${AZURITE_KEY}"`,
      `container = "${BUCKET}"`,
    ],
    endpointPath: `/${AZURITE_ACCOUNT}`,
    // It writes its index every few seconds, and when it ends.
    endsBy: "SIGTERM",
  },
  gcs: {
    path: "fake-gcs-server",
    argsFor: (port, folder) => [
      ...["-scheme", "http", "-host", "127.0.0.1", "-port", String(port)],
      ...["-backend", "filesystem", "-filesystem-root", folder, "-log-level", "error"],
    ],
    settings: [`bucket = "${BUCKET}"`, 'metadata_endpoint = "off"'],
  },
} satisfies Record<string, Emulator>;

export type EmulatedStore = keyof typeof EMULATORS;

export const emulatorMissing = (name: EmulatedStore) => (): string | false => {
  const program = join(INSTALLED, EMULATORS[name].path);
  return !existsSync(program) && `${program} is not on this machine`;
};

export async function startEmulator(name: EmulatedStore): Promise<StoreServer> {
  const { path, argsFor, settings, endpointPath = "", endsBy = "SIGKILL" }: Emulator = EMULATORS[name];
  const port = await freePort();
  const folder = mkdtempSync(join(tmpdir(), "coffer-store-"));
  const data = join(folder, "data");
  mkdirSync(join(data, BUCKET), { recursive: true });
  // Google's clients have tokens, which this server does not ask for.
  const tokens = await FakeVault.start(() => ({ json: { access_token: "any", expires_in: 3600 } }));
  const credentials = join(folder, "credentials.json");
  const user = { type: "authorized_user", client_id: "any", client_secret: "any", refresh_token: "any" };
  writeFileSync(credentials, JSON.stringify({ ...user, token_uri: `${tokens.address}/token` }));
  const program = join(INSTALLED, path);
  const command = path.endsWith(".js") ? ([process.execPath, program] as const) : ([program] as const);
  let running: PrintingProcess | undefined;
  const startAgain = async (): Promise<void> => {
    if (running?.hasEnded === false) return;
    const [first, ...rest] = command;
    const started = new PrintingProcess(first, [...rest, ...argsFor(port, data)], { cwd: folder });
    running = started;
    await until(name, async () => {
      if (started.hasEnded) throw new Error(started.output);
      return fetch(`http://127.0.0.1:${port}/`).then(
        () => true,
        () => undefined,
      );
    });
  };
  await startAgain();
  const kill = async (): Promise<void> => void (await running?.end(endsBy));
  return {
    port,
    storage: (at) => {
      const own = name === "gcs" ? [`credentials = "${credentials}"`] : [];
      const lines = [`endpoint = "http://127.0.0.1:${at}${endpointPath}"`, ...settings, ...own];
      return `storage "${name}" {\n  ${lines.join("\n  ")}\n}`;
    },
    kill,
    startAgain,
    [Symbol.asyncDispose]: async () => {
      await kill();
      await tokens[Symbol.asyncDispose]();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
