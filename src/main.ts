// Picks what to run: the server, a local cluster, the agent, or a client command. Nothing else is loaded.
import { runCli } from "#apps/cli/cli.ts";
import { ProcessTerminal } from "#apps/cli/terminal.ts";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";

rejectCodeFromStrings();
const program = process.env.COFFER_PROGRAM || "coffer";
// Also hides the arguments from `ps`: they may hold secrets.
process.title = program;

// bin/coffer passes on the variables that its shell would drop.
for (const entry of Buffer.from(process.env.COFFER_OTHER_VARIABLES ?? "", "base64")
  .toString()
  .split("\0")) {
  const at = entry.indexOf("=");
  if (at > 0) process.env[entry.slice(0, at)] ??= entry.slice(at + 1);
}
delete process.env.COFFER_OTHER_VARIABLES;
// Restores the variables that bin/coffer changed. They are read only at startup, so they now affect only
// child processes.
for (const name of [
  ...["NODE_OPTIONS", "NODE_DEBUG", "NODE_COMPILE_CACHE"],
  ...["MALLOC_ARENA_MAX", "GLIBC_TUNABLES", "LD_LIBRARY_PATH"],
]) {
  const value = process.env[`COFFER_CHILD_${name}`];
  if (value) process.env[name] = value;
  else if (value === "") delete process.env[name];
  delete process.env[`COFFER_CHILD_${name}`];
}

process.exitCode = await runCli({
  program,
  terminal: new ProcessTerminal(),
  words: process.argv.slice(2),
  programs: {
    server: async (words) => (await import("#apps/server/server-command.ts")).run(words),
    agent: async (words) => (await import("#apps/agent/agent-command.ts")).run(words),
    proxy: async (words) => (await import("#apps/agent/agent-command.ts")).run(words, "proxy"),
    injector: async (words) => (await import("#apps/kubernetes/injector/injector-command.ts")).run(words),
    csi: async (words) => (await import("#apps/kubernetes/csi/csi-command.ts")).run(words),
    operator: async (words) => (await import("#apps/kubernetes/operator/operator-command.ts")).run(words),
    local: async (words) => (await import("#apps/local/local-command.ts")).run(words),
  },
});
