// The socket file of a listener "unix": path, owner and mode.
import { isAbsolute } from "node:path";
import { toSocketMode } from "#lib/config-reader/convert-value.ts";
import { type KeyTable, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type SocketOptions = SettingsOf<typeof readSocket>;

const SOCKET_KEYS = {
  address: used("Socket path. A stale socket is replaced."),
  socket_mode: used("Socket file mode, such as 0660. Connecting requires write permission.", {
    defaultValue: "set by the umask",
  }),
  socket_user: used("Socket owner, as a name or ID.", { defaultValue: "the server's user" }),
  socket_group: used("Socket group.", { defaultValue: "the server's group" }),
} satisfies KeyTable;

export const UNIX_LISTENER = {
  title: 'listener "unix"',
  description:
    'Serves the API on a Unix socket: `VAULT_ADDR=unix:///run/coffer.sock`. Accepts the `listener "tcp"` parameters except those for TLS, addresses and proxies. CIDR-bound tokens and roles cannot be used through it.',
  keys: SOCKET_KEYS,
} satisfies StanzaShape;

export function readSocket(stanza: Stanza<keyof typeof SOCKET_KEYS>) {
  const socketPath = stanza.word("address") ?? "";
  if (!isAbsolute(socketPath) && !stanza.isWrong("address"))
    stanza.error("address", "must be the absolute path of the socket, such as /run/coffer/api.sock");
  return {
    socketPath,
    /** Undefined: the umask decides. */
    mode: stanza.number("socket_mode", {}, toSocketMode),
    /** Names or numbers; empty for the server's own. */
    user: stanza.word("socket_user") ?? "",
    group: stanza.word("socket_group") ?? "",
  };
}
