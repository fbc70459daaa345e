// One dynamic credential of a database server, issued and revoked through the API.
import assert from "node:assert/strict";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { databaseCore } from "./database-core.ts";
import { stopped } from "./postgresql-core.ts";

interface Lease {
  readonly core: TestCore;
  readonly login: { username: string; password: string };
  /** @returns "revoked" if the lease is gone, and otherwise the error */
  revoke(): Promise<string>;
}

/** The role is `database/roles/app`. `user` replaces the administrator, and has the same password. */
export async function withLease(
  server: { readonly port: number; readonly origin?: string; readonly config: object },
  { role, user }: { role: object; user?: string | undefined },
  use: (lease: Lease) => Promise<void>,
): Promise<void> {
  const core = await databaseCore(server.origin ?? `tcp://127.0.0.1:${server.port}`);
  const config = { ...server.config, allowed_roles: "*", ...(user && { username: user }) };
  assert.deepEqual((await core.post("database/config/db", config)).errors, []);
  await core.post("database/roles/app", { db_name: "db", ...role });
  const issued = await core.get("database/creds/app");
  assert.deepEqual(issued.errors, []);
  const { lease_id, data: login } = issued.body;
  const revoke = async () => {
    const { errors } = await core.post("sys/leases/revoke", { lease_id });
    const { status } = await core.post("sys/leases/lookup", { lease_id });
    return status === 200 ? errors.join() : "revoked";
  };
  core.startLeaderTasks();
  try {
    await use({ core, login, revoke });
  } finally {
    await stopped(core);
  }
}
