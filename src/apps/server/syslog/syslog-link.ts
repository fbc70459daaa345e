// A connection to this machine's syslog. Its socket uses Unix datagrams, for which Node has no API, so the C
// library is called, always without blocking.
import { setTimeout as delay } from "node:timers/promises";
import { linesOf } from "#core/audit/audit-device.ts";
import type { AuditLink } from "#core/audit/devices/audit-link.ts";
import type { SyslogTarget } from "#core/audit/devices/socket-target.ts";
import { syslogLine } from "#core/audit/devices/syslog-line.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import { PLATFORM } from "#lib/process/platform.ts";

/** Where a daemon may listen. */
const PATHS = ["/dev/log", "/var/run/syslog", "/var/run/log"];
const AF_UNIX = 1;
/** Most daemons take datagrams, some a stream. */
const SOCKET_TYPES = [2, 1];
const MSG_DONTWAIT = PLATFORM.hasBsdSockets ? 0x80 : 0x40;
const AGAIN_MS = 5;
const TIMEOUT_MS = 1000;

type Library = Awaited<ReturnType<typeof loadLibrary>>;

/** Default size limit of rsyslog, which truncates longer messages silently. */
const USUAL_MESSAGE_BYTES = 8096;

/** @throws (rejects) when no syslog listens */
export async function openSyslog(
  target: SyslogTarget,
  logger: Logger,
  paths: readonly string[] = PATHS,
): Promise<AuditLink> {
  const library = await loadLibrary();
  const descriptor = connect(library, paths);
  if (descriptor === undefined) throw new Error(`no syslog daemon is listening at ${paths.join(", ")}`);
  return new SyslogLink({ target, logger, library, descriptor });
}

interface SyslogLinkOptions {
  readonly target: SyslogTarget;
  readonly logger: Logger;
  readonly library: Library;
  readonly descriptor: number;
}

class SyslogLink implements AuditLink {
  readonly #target: SyslogTarget;
  readonly #logger: Logger;
  readonly #library: Library;
  readonly #descriptor: number;
  /** Lines must not mix if a full queue delays one of them. */
  #last: Promise<void> = Promise.resolve();
  #hasWarned = false;
  isOpen = true;
  sentBytes = 0;

  constructor({ target, logger, library, descriptor }: SyslogLinkOptions) {
    this.#target = target;
    this.#logger = logger;
    this.#library = library;
    this.#descriptor = descriptor;
  }

  write(lines: Uint8Array): Promise<void> {
    const written = this.#last.then(async () => {
      for (const line of linesOf(lines)) await this.#send(syslogLine(this.#target, line, new Date()));
    });
    this.#last = written.catch(() => {});
    return written;
  }

  close(): void {
    if (this.isOpen) this.#library.close(this.#descriptor);
    this.isOpen = false;
  }

  /** If the queue is full, the message is sent again a little later. */
  async #send(message: Uint8Array): Promise<void> {
    if (message.length > USUAL_MESSAGE_BYTES && !this.#hasWarned) {
      this.#hasWarned = true;
      this.#logger.warn("an audit entry exceeds rsyslog's default size limit: increase its maxMessageSize", {
        bytes: message.length,
      });
    }
    // A stream may accept only a part of it.
    let rest = message;
    for (let waitedMs = 0; this.isOpen && waitedMs < TIMEOUT_MS; waitedMs += AGAIN_MS) {
      const sent = this.#library.send(this.#descriptor, rest, BigInt(rest.length), MSG_DONTWAIT);
      if (sent > 0) {
        this.sentBytes += Number(sent);
        rest = rest.subarray(Number(sent));
        waitedMs = 0;
      }
      if (rest.length === 0) return;
      await delay(AGAIN_MS);
    }
    throw new Error(
      "syslog did not accept the entry: it has stopped, its queue is full, or the entry is too large",
    );
  }
}

async function loadLibrary() {
  const { dlopen } = await import("node:ffi");
  return dlopen(null, {
    socket: { arguments: ["int32", "int32", "int32"], return: "int32" },
    connect: { arguments: ["int32", "buffer", "uint32"], return: "int32" },
    send: { arguments: ["int32", "buffer", "uint64", "int32"], return: "int64" },
    close: { arguments: ["int32"], return: "int32" },
  }).functions;
}

function connect(library: Library, paths: readonly string[]): number | undefined {
  for (const type of SOCKET_TYPES) {
    for (const path of paths) {
      const descriptor = library.socket(AF_UNIX, type, 0);
      const address = addressOf(path);
      if (descriptor >= 0 && library.connect(descriptor, address, address.length) === 0) return descriptor;
      if (descriptor >= 0) library.close(descriptor);
    }
  }
  return undefined;
}

/** `sockaddr_un`: BSD's begins with its length. */
function addressOf(path: string): Uint8Array {
  const name = utf8(`${path}\0`);
  const head = PLATFORM.hasBsdSockets ? [name.length + 2, AF_UNIX] : [AF_UNIX, 0];
  return Uint8Array.from([...head, ...name]);
}
