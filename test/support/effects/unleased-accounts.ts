import type { TestCore } from "#test/core-harness/test-core.ts";

/** Accounts on its engine's server that another cluster has made: this one has no leases for them. */
export async function unleasedAccounts({ thread, node }: TestCore): Promise<readonly string[]> {
  const servers = await node.turns.during(thread.effectServices.comparison.run(new AbortController().signal));
  return servers?.flatMap(({ unleased }) => unleased?.first ?? []) ?? [];
}
