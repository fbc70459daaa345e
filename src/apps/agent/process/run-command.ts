import { once } from "node:events";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { matchesGlob } from "#lib/base/glob.ts";
import type { CommandSettings, EnvironmentRules } from "../settings/template-command.ts";
import type { VaultServerSettings } from "../settings/vault-server.ts";
import { startProgram } from "./start-program.ts";

/** The agent's server, which the command can use, too. */
export type CommandServer = Pick<VaultServerSettings, "address" | "tls">;

/** Output goes to that of the agent. @throws Error if the command fails or takes too long */
export async function runCommand(command: CommandSettings, server: CommandServer): Promise<void> {
  const { words, timeoutMs, killSignal, killAfterMs } = command;
  const [program] = words;
  const env = environmentOf(command.environment, server);
  const started = startProgram(words, { stdio: ["ignore", "inherit", "inherit"], env });
  // As in Vault Agent, such a command may never exit, so it must not delay the next rendering.
  if (timeoutMs === 0) {
    started.child.unref();
    await once(started.child, "spawn");
    return;
  }
  let isLate = false;
  let killing: NodeJS.Timeout | undefined;
  const late = setTimeout(
    () => {
      isLate = true;
      started.signal(killSignal);
      killing = setTimeout(() => started.signal("SIGKILL"), Math.min(killAfterMs, MAX_TIMER_MS));
    },
    Math.min(timeoutMs, MAX_TIMER_MS),
  );
  try {
    const { code, signal } = await new Promise<{ code: number | null; signal: string | null }>(
      (resolve, reject) => {
        started.child.once("error", reject);
        started.child.once("exit", (code, signal) => resolve({ code, signal }));
      },
    );
    if (isLate) throw new Error(`${program} was stopped: it took longer than ${timeoutMs / 1000} s`);
    if (code !== 0) throw new Error(`${program} exited with ${code === null ? signal : `code ${code}`}`);
  } finally {
    clearTimeout(late);
    clearTimeout(killing);
  }
}

/** The allowed variables of the agent, those for clients of the server, and the configured ones. */
function environmentOf(rules: EnvironmentRules, server: CommandServer): NodeJS.ProcessEnv {
  const isIn = (patterns: readonly string[], name: string) =>
    patterns.some((pattern) => matchesGlob(pattern, name));
  const isAllowed = (name: string) => rules.allowed.length === 0 || isIn(rules.allowed, name);
  const own = rules.isPristine ? [] : Object.entries(process.env);
  const kept = own.filter(([name]) => isAllowed(name) && !isIn(rules.denied, name));
  const given = Object.entries(serverVariables(server)).filter(([, value]) => value !== undefined);
  const custom = rules.custom.map((text) => [text.split("=", 1)[0], text.slice(text.indexOf("=") + 1)]);
  return Object.fromEntries([...kept, ...given, ...custom]);
}

/** Without a token, which the command can read from a sink. */
export function serverVariables({ address, tls }: CommandServer): NodeJS.ProcessEnv {
  return {
    VAULT_ADDR: address,
    VAULT_CACERT: tls.caFile,
    VAULT_CAPATH: tls.caDirectory,
    VAULT_CLIENT_CERT: tls.certificateFile,
    VAULT_CLIENT_KEY: tls.keyFile,
    VAULT_TLS_SERVER_NAME: tls.serverName,
    VAULT_SKIP_VERIFY: tls.skipVerify ? "true" : undefined,
  };
}
