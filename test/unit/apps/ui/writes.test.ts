// Every write in the web UI's source is listed with what keeps it from losing data. To add one, choose its
// safeguard (src/apps/ui/parts/safe-write.ts), and add its form to test/integration/apps/ui/saving.test.ts.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

/** What the code before the write must contain. */
const CHECKS = {
  /** Creates an object after checking that it does not exist. */
  absent: /\b(mayCreate|exists|mayAddAlias)\(/,
  /** Sends only the fields that the user edited. */
  edited: /\beditedFields\(/,
  /** Derived from, or compared with, what was just read. */
  reread: /\b(dataAt|infoOf|differencesAt|load)\(/,
  /** Names its target and asks. */
  asks: /\b(confirmed\(|t\.typeName)/,
};

/** Safeguards that the source does not show. */
type Stated =
  /** Uses check-and-set. */
  | "cas"
  /** The server rejects it if the object exists. */
  | "rejected"
  /** Its callers check or ask. */
  | "caller"
  /** Sets only the value that the user's action names. */
  | "named"
  /** Stores nothing, or only something new. */
  | "adds"
  /** Logs in, renews, or revokes what the user's own session or test created. */
  | "own";

/** By file, in the order of the source. */
const WRITES: Readonly<Record<string, readonly (keyof typeof CHECKS | Stated)[]>> = {
  "api/client.ts": ["caller", "adds"],
  "api/reload-ticket.ts": ["own", "own"],
  "api/session.ts": ["own", "own", "own"],
  "api/transfer-file.ts": ["caller", "caller"],
  "parts/new-mount.tsx": ["rejected"],
  "screens/access/access-requests.tsx": ["adds"],
  "screens/access/found-token.tsx": ["adds", "adds", "adds", "named", "asks"],
  "screens/access/held-card.tsx": ["adds", "named"],
  "screens/access/namespaces.tsx": ["asks", "absent"],
  "screens/access/rejection-dialog.tsx": ["adds"],
  "screens/access/request-card.tsx": ["caller", "caller"],
  "screens/access/tokens.tsx": ["caller", "adds"],
  "screens/api/path-page.tsx": ["asks"],
  "screens/api/send-form.tsx": ["caller"],
  "screens/cluster/audit.tsx": ["asks", "rejected"],
  "screens/cluster/cluster.tsx": ["asks", "asks", "asks"],
  "screens/cluster/failover.tsx": ["caller", "caller"],
  "screens/cluster/leases.tsx": ["caller", "asks", "named", "adds"],
  "screens/cluster/node-table.tsx": ["asks"],
  "screens/cluster/recover.tsx": ["rejected"],
  "screens/cluster/snapshot-comparison.tsx": ["caller", "asks"],
  "screens/identity/aliases.tsx": ["asks", "adds", "absent"],
  "screens/identity/application-setup.ts": ["caller", "absent", "reread", "reread", "reread", "reread"],
  "screens/identity/entity-screen.tsx": ["asks", "asks"],
  "screens/identity/identity-settings.tsx": ["asks"],
  "screens/identity/members.tsx": ["cas"],
  "screens/identity/mfa.tsx": ["reread", "asks", "absent", "rejected", "asks"],
  "screens/login/application-login.tsx": ["own"],
  "screens/login/at-provider.ts": ["own", "own"],
  "screens/login/methods.ts": ["own", "own"],
  "screens/mount-settings.tsx": ["asks", "edited", "edited"],
  "screens/mounts/broker-use.tsx": ["cas"],
  "screens/mounts/broker.tsx": ["reread"],
  "screens/mounts/database.tsx": ["reread", "asks"],
  "screens/mounts/new-authority.tsx": ["adds", "adds"],
  "screens/mounts/pki.tsx": ["asks"],
  "screens/mounts/program-login.tsx": ["adds", "asks"],
  "screens/mounts/setup-test.tsx": ["named", "own", "own", "adds"],
  "screens/mounts/ssh.tsx": ["rejected"],
  "screens/policies/access-check.tsx": ["adds"],
  "screens/policies/policy-editor.tsx": ["asks", "cas"],
  "screens/secrets/details.tsx": ["edited"],
  "screens/secrets/folder-access.ts": ["cas", "absent", "adds"],
  "screens/secrets/kv.ts": ["caller", "caller", "caller", "caller"],
  "screens/secrets/transfer.ts": ["cas"],
  "screens/settings/releases.tsx": ["reread", "named", "asks"],
  "screens/share/one-time-link.tsx": ["named", "adds"],
  "screens/start/first-steps.tsx": ["asks"],
  "screens/start/new-cluster.tsx": ["rejected"],
  "screens/start/node-state.ts": ["named", "named"],
  "screens/start/steps-done.ts": ["rejected", "cas", "absent"],
  "screens/tools/tools.tsx": ["adds", "adds", "named", "adds", "adds"],
  "screens/tools/typed-command.ts": Array(9).fill("caller"),
  "screens/transit/key-part.tsx": ["asks", "adds"],
  "state/bookmarks.ts": ["caller"],
  "state/capabilities.ts": ["adds"],
};

/** Functions that write for their callers, with the only files that may call them. */
const CALLERS: Readonly<Record<string, readonly string[]>> = {
  writeSecret: ["kv.ts", "secret-editor.tsx", "transfer.ts", "versions.tsx"],
  replaceSecret: ["kv.ts", "transfer.ts"],
  deleteSecret: ["kv.ts", "secret-screen.tsx"],
  removeSecret: ["kv.ts", "secret-screen.tsx", "transfer.ts"],
  changeVersions: ["kv.ts", "versions.tsx"],
  uploadFile: ["recover.tsx", "snapshots.tsx", "transfer-file.ts"],
};

/** A method as a value, not in a comparison or a type. */
const WRITE = /(?<![=!]== |\| )"(POST|PATCH|DELETE)"(?! \|)/g;
const TOP_LEVEL_FUNCTION = /^(?:export )?(?:async )?function /m;

const FOLDER = join(import.meta.dirname, "../../../../src/apps/ui");
const sources = globSync("**/*.{ts,tsx}", { cwd: FOLDER }).map((file) => {
  const text = readFileSync(join(FOLDER, file), "utf8");
  const leadIns = Array.from(
    text.matchAll(WRITE),
    ({ index }) => text.slice(0, index).split(TOP_LEVEL_FUNCTION).at(-1) ?? "",
  );
  return { file, text, leadIns };
});

test("every write is listed", () => {
  const found = sources.flatMap(({ file, leadIns }) => (leadIns.length > 0 ? [[file, leadIns.length]] : []));
  const listed = Object.entries(WRITES).map(([file, safeguards]) => [file, safeguards.length]);
  assert.deepEqual(Object.fromEntries(found), Object.fromEntries(listed));
});

test("each write follows the check that it is listed with", () => {
  const checks: Partial<Record<string, RegExp>> = CHECKS;
  const unchecked = sources.flatMap(({ file, leadIns }) =>
    leadIns.flatMap((code, at) =>
      checks[WRITES[file]?.[at] ?? ""]?.test(code) === false ? [[file, at]] : [],
    ),
  );
  assert.deepEqual(unchecked, []);
});

test("functions that leave the check to their callers have no new caller", () => {
  for (const [name, allowed] of Object.entries(CALLERS)) {
    const callers = sources.filter(({ text }) => new RegExp(`\\b${name}\\b`).test(text));
    assert.deepEqual(callers.map(({ file }) => file.split("/").at(-1)).sort(), allowed, name);
  }
});
