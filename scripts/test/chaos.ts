// `npm run chaos -- [--minutes N] [--rate N] [--seed S] [--only kill,pause] [--released] [--peer] [--storage etcd] [--report FILE]`:
// runs `coffer chaos -local`. With --released, one node runs the last release. With --peer, another cluster unseals the nodes.
// With --storage, they share a backend. The peer and the backend get faults too.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Faults } from "#apps/chaos/local/faults/fault.ts";
import { Call } from "#apps/cli/call.ts";
import { CliError } from "#apps/cli/cli-error.ts";
import { runChaos } from "#apps/cli/commands/chaos/chaos.ts";
import { FLAGS } from "#apps/cli/commands/chaos/chaos-settings.ts";
import { ProcessTerminal } from "#apps/cli/terminal.ts";
import { parseFlags } from "#lib/base/flags/parse-flags.ts";
import { storeFaults } from "#test/chaos/store-faults.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { readOptions } from "#test/command/read-options.ts";
import { runCommand } from "#test/run-command.ts";
import { chosenStore } from "#test/shared-store/servers/chosen-store.ts";
import { StoreProxy } from "#test/shared-store/servers/store-proxy.ts";
import { STORES } from "#test/shared-store/servers/store-servers.ts";
import { checkOut } from "../../bench/beside/commit-tree.ts";
import { RELEASED } from "../release/previous-release.ts";

/** A shared backend serves fewer writes, and its faults count a timeout as a defect. */
const RATES = { raft: 600, shared: 100 };

const options = readOptions({
  minutes: 3,
  rate: 0,
  seed: Date.now() % 1_000_000,
  only: "",
  released: false,
  peer: false,
  storage: "",
  report: "",
});
const storage = chosenStore(options.storage);
const rate = options.rate || (storage ? RATES.shared : RATES.raft);
const seconds = Math.ceil(options.minutes * 60);

/** Nodes that start meanwhile wait for the peer. Running nodes do not need it. */
function peerFaults({ node, cluster }: UnsealPeer): Faults {
  return {
    "kill-peer": {
      target: "peer",
      async run({ random, say, wait }) {
        say("SIGKILL to the peer");
        await node.end("SIGKILL");
        await wait(random.below(3000));
        await node.start();
        await cluster.whole();
      },
    },
  };
}

/** The peer's own clients must lose nothing either. */
async function loadPeer({ node, cluster }: UnsealPeer): Promise<number> {
  const environment = { VAULT_ADDR: node.address, VAULT_TOKEN: cluster.rootToken };
  const { code, stdout, stderr } = await runCommand(`chaos -duration=${seconds}s`, { environment });
  console.log(`The peer:\n${stderr}${stdout}`);
  return code;
}

const folder = mkdtempSync(join(tmpdir(), "coffer-released-"));
try {
  await using server = storage && (await STORES[storage].start());
  using proxy = server && (await StoreProxy.to(server.port));
  await using peer = options.peer ? await UnsealPeer.start() : undefined;
  const words = ["-local", `-duration=${seconds}s`, `-rate=${rate}`, `-seed=${options.seed}`];
  if (options.only) words.push(`-fault=${options.only}`);
  if (options.report) words.push(`-report=${options.report}`);
  if (options.released) words.push(`-previous-release=${checkOut(RELEASED, join(folder, RELEASED))}`);
  const { values: flags, given } = parseFlags(FLAGS, words, false);
  const call = new Call({
    program: "coffer",
    terminal: new ProcessTerminal(),
    flags,
    given,
    shared: {},
    args: [],
  });
  const faults = {
    ...(peer && peerFaults(peer)),
    ...(storage && server && proxy && storeFaults(storage, server, proxy)),
  };
  const dependencies = { seal: peer?.seal(), storage: proxy && server?.storage(proxy.port), faults };
  const codes = await Promise.all([runChaos(call, dependencies), peer ? loadPeer(peer) : 0]);
  process.exitCode = Math.max(...codes);
} catch (error) {
  if (!(error instanceof CliError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
