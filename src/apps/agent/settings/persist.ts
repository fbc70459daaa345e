// cache.persist: the file with which the agent of an init container passes its token and leases on to the
// permanent agent.
import type { HclBlock } from "#lib/base/hcl/hcl-block.ts";
import { typedBlocks } from "#lib/base/hcl/typed-blocks.ts";
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";

/** Kubernetes mounts the token of the pod's service account here. */
const SERVICE_ACCOUNT_TOKEN = "/var/run/secrets/kubernetes.io/serviceaccount/token";

export interface PersistSettings {
  /** A directory that both agents mount. */
  readonly path: string;
  readonly keepsAfterImport: boolean;
  readonly exitsOnError: boolean;
  readonly serviceAccountTokenFile: string;
}

export const PERSIST = {
  title: 'cache.persist "kubernetes"',
  description:
    "Passes the token and leases from an init container's agent to the pod's next agent through a file.",
  keys: {
    type: used("Alternative to the `persist` label."),
    path: used("Directory on an in-memory volume that both containers mount."),
    keep_after_import: used("Keep the file after reading it, and keep it up to date.", {
      defaultValue: "false",
    }),
    exit_on_err: used("Exit if the file or the service account token is unreadable.", {
      defaultValue: "false",
    }),
    service_account_token_file: used("Service account token file.", {
      defaultValue: `"${SERVICE_ACCOUNT_TOKEN}"`,
    }),
  },
} satisfies StanzaShape;

export function readPersist(cache: Stanza<"persist">): PersistSettings | undefined {
  const block = typedBlocks(cache.blocks("persist")).at(-1);
  if (block === undefined) return undefined;
  return cache.child(PERSIST, { block, name: "persist", field: "persist" }, (stanza) =>
    readBlock(stanza, block),
  );
}

function readBlock(
  stanza: Stanza<keyof (typeof PERSIST)["keys"]>,
  { labels }: HclBlock,
): PersistSettings | undefined {
  stanza.word("type");
  const path = stanza.word("path");
  const rest = {
    keepsAfterImport: stanza.flag("keep_after_import") ?? false,
    exitsOnError: stanza.flag("exit_on_err") ?? false,
    serviceAccountTokenFile: stanza.word("service_account_token_file") ?? SERVICE_ACCOUNT_TOKEN,
  };
  if (labels[0] !== "kubernetes") stanza.error("type", 'must be "kubernetes"');
  if (path === undefined && !stanza.isWrong("path"))
    stanza.error("path", "is missing: set it to a directory");
  return path === undefined ? undefined : { path, ...rest };
}
