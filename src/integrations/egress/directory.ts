// LDAP sessions. Each has a dedicated connection, since a bind changes the connection's identity.

import { connect, isIP, type Socket } from "node:net";
import { type ConnectionOptions, connect as connectTls } from "node:tls";
import { Attribute, BerWriter, Change, Client, ProtocolError, ResultCodeError } from "ldapts";
import { cleanPem } from "#lib/base/pem.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { currentCaller } from "#lib/queues/current-caller.ts";
import { SWEEP_MS } from "#lib/queues/waiting-line.ts";
import {
  type Directory,
  type DirectoryChange,
  type DirectoryEntry,
  type DirectorySearch,
  type DirectoryServer,
  type DirectoryValues,
  EgressError,
  type EgressFailure,
} from "#sdk/logical/egress.ts";
import { parseFilter } from "./directory-filter.ts";

/**
 * Bind results that mean invalid credentials (RFC 4511 appendix A): constraintViolation (too many failures),
 * noSuchObject, invalidDNSyntax, inappropriateAuthentication (no password), invalidCredentials.
 */
const WRONG: readonly number[] = [19, 32, 34, 48, 49];
/** insufficientAccessRights, unwillingToPerform: returned for disabled or expired accounts. */
const NOT_ADMITTED: readonly number[] = [50, 53];
/** busy, unavailable: another server may respond. */
const NOT_NOW: readonly number[] = [51, 52];
const BUSY = 51;
/**
 * Results that prove that a change was not applied. Proxies report a lost or slow server as operationsError,
 * timeLimitExceeded, adminLimitExceeded, unavailable or other.
 */
const NOT_APPLIED: readonly number[] = [
  2, 7, 8, 10, 12, 13, 16, 17, 18, 19, 20, 21, 32, 33, 34, 36, 48, 49, 50, 53, 54, 64, 65, 66, 67, 68, 69, 71,
];

/** noSuchAttribute, of a value too. */
const NO_VALUE = 16;
/** noSuchObject, entryAlreadyExists. */
const ABSENT = 32;
const EXISTS = 68;

const MODIFY_PASSWORD = "1.3.6.1.4.1.4203.1.11.1";

/** What an operator can do, by result. */
const ADVICE: Readonly<Record<number, string>> = {
  3: "the search exceeded the server's time limit: narrow it, or index its attributes",
  4: "the search exceeded the server's size limit: set max_page_size",
  8: "the server requires signed or encrypted connections: use ldaps:// or starttls=true",
  11: "the server's limits for this account are too low for the search",
  32: "there is no such entry: userdn or groupdn may be wrong",
  13: "the server requires encrypted connections: use ldaps:// or starttls=true",
  19: "the server's password policy rejected the password",
  50: "the account has insufficient access rights",
};

/** @throws EgressError */
export async function withDirectory<T>(
  server: DirectoryServer,
  work: (directory: Directory) => Promise<T>,
): Promise<T> {
  const connection = new DirectoryConnection(server);
  // A silent server would hold the place of an abandoned login until `request_timeout`.
  const caller = currentCaller();
  const abandoned = Promise.withResolvers<never>();
  const watch = setInterval(() => {
    if (caller.remainingMs && caller.remainingMs() <= 0)
      abandoned.reject(new EgressError("given up", `${server.url} did not respond while the client waited`));
  }, SWEEP_MS);
  try {
    return await Promise.race([connection.secure().then(() => work(connection)), abandoned.promise]);
  } finally {
    clearInterval(watch);
    connection.close();
  }
}

class DirectoryConnection implements Directory {
  readonly #server: DirectoryServer;
  readonly #client: Client;
  #socket: Socket | undefined;

  constructor(server: DirectoryServer) {
    this.#server = server;
    const { url, connectTimeoutMs, requestTimeoutMs } = server;
    const isTls = url.startsWith("ldaps:");
    this.#client = new Client({
      url,
      timeout: requestTimeoutMs,
      connectTimeout: connectTimeoutMs,
      createConnection: ((port: number, host: string) =>
        this.#first(() => connect(port, host))) as typeof connect,
      ...(isTls && {
        tlsOptions: tlsOptionsOf(server),
        createSecureConnection: ((port: number, host: string, options: ConnectionOptions) =>
          this.#first(() => connectTls(port, host, options))) as typeof connectTls,
      }),
    });
  }

  async secure(): Promise<void> {
    if (!this.#server.startTls || this.#server.url.startsWith("ldaps:")) return;
    const { requestTimeoutMs } = this.#server;
    // The library has no handshake timeout.
    const timer = setTimeout(() => this.#socket?.destroy(new Error("timed out")), requestTimeoutMs);
    try {
      await this.#ask(() => this.#client.startTLS(tlsOptionsOf(this.#server)));
    } finally {
      clearTimeout(timer);
    }
  }

  async bind(name: string, password: string): Promise<boolean> {
    try {
      await this.#client.bind(name, password);
      return true;
    } catch (error) {
      const code = error instanceof ResultCodeError ? error.code : 0;
      if (WRONG.includes(code)) return false;
      throw this.#failure(error, NOT_ADMITTED.includes(code) ? "refused" : undefined);
    }
  }

  async search(base: string, search: DirectorySearch): Promise<readonly DirectoryEntry[]> {
    const { filter, attributes, pageSize, scope = "subtree", binary = [], isExactCase } = search;
    const ask = () =>
      this.#client.search(base, {
        scope: scope === "entry" ? "base" : "sub",
        filter: parseFilter(filter),
        // Uses the server's limit; the package's default is 10 s.
        timeLimit: 0,
        attributes: [...attributes],
        explicitBufferAttributes: [...binary],
        ...(pageSize > 0 && { paged: { pageSize } }),
      });
    const { searchEntries } = await this.#ask(async () => {
      try {
        return await ask();
      } catch (error) {
        const isAbsent = error instanceof ResultCodeError && error.code === ABSENT;
        if (isAbsent && (scope === "entry" || search.allowsMissingBase)) return { searchEntries: [] };
        throw error;
      }
    });
    return searchEntries.map(({ dn, ...values }) => ({
      dn,
      attributes: new Map(
        Object.entries(values)
          .filter(([name]) => !isExactCase || attributes.includes(name))
          .map(([name, value]) => [name.toLowerCase(), [value].flat().map(textOf)]),
      ),
    }));
  }

  async changePassword(name: string, next: string, attribute: "userPassword" | "unicodePwd"): Promise<void> {
    try {
      if (attribute === "unicodePwd")
        await this.#replace(name, attribute, Buffer.from(`"${next}"`, "utf16le"));
      else await this.#modifyPassword(name, next);
    } catch (error) {
      throw this.#failure(error, failureOfChange(error));
    }
  }

  async change(change: DirectoryChange): Promise<"done" | "exists" | "absent"> {
    try {
      await this.#make(change);
      return "done";
    } catch (error) {
      const code = error instanceof ResultCodeError ? error.code : 0;
      if (code === EXISTS) return "exists";
      if (code === ABSENT && change.kind !== "add") return "absent";
      if (code === NO_VALUE && isRemoval(change)) return "absent";
      throw this.#failure(error, failureOfChange(error));
    }
  }

  async #make(change: DirectoryChange): Promise<void> {
    const { name } = change;
    const attributeOf = (type: string, values: DirectoryValues) =>
      new Attribute({ type, values: values.map((value) => Buffer.from(value)) });
    if (change.kind === "delete") return this.#client.del(name);
    if (change.kind === "add") {
      await this.#client.add(
        name,
        Array.from(change.attributes, ([type, values]) => attributeOf(type, values)),
      );
      return;
    }
    const steps = change.steps.map(
      ({ operation, attribute, values }) =>
        new Change({ operation, modification: attributeOf(attribute, values) }),
    );
    await this.#client.modify(name, steps);
  }

  /** Password Modify (RFC 3062) lets the server hash the password. Falls back to setting the attribute. */
  async #modifyPassword(name: string, next: string): Promise<void> {
    const writer = new BerWriter();
    writer.startSequence();
    writer.writeString(name, 0x80);
    writer.writeString(next, 0x82);
    writer.endSequence();
    try {
      await this.#client.exop(MODIFY_PASSWORD, writer.buffer);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      await this.#replace(name, "userPassword", Buffer.from(next));
    }
  }

  async #replace(name: string, type: string, value: Buffer): Promise<void> {
    const modification = new Attribute({ type, values: [value] });
    await this.#client.modify(name, new Change({ operation: "replace", modification }));
  }

  close(): void {
    this.#socket?.destroy();
  }

  /** The library would reconnect without StartTLS, and send a password in clear text. */
  #first<S extends Socket>(open: () => S): S {
    if (this.#socket) throw new Error("the connection was lost");
    const socket = open();
    this.#socket = socket;
    return socket;
  }

  async #ask<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw this.#failure(error);
    }
  }

  #failure(error: unknown, failure = failureOf(error)): EgressError {
    const reason = error instanceof Error ? error.message : String(error);
    const advice = error instanceof ResultCodeError ? ADVICE[error.code] : undefined;
    const said = advice ? `${advice} (${reason})` : reason;
    return new EgressError(failure, `${this.#server.url}: ${said}`, { cause: error });
  }
}

function isRemoval(change: DirectoryChange): boolean {
  return change.kind === "modify" && change.steps.every(({ operation }) => operation === "delete");
}

/** Whether the error concerns the change itself, and not the server's state. */
function isRejection(error: unknown): boolean {
  return error instanceof ResultCodeError && !NOT_NOW.includes(error.code);
}

/** Without proof, the change may have been applied, so it must not be retried on another server. */
function failureOfChange(error: unknown): EgressFailure {
  if (!(error instanceof ResultCodeError)) return "unusable answer";
  if (error.code === BUSY) return "unreachable";
  return NOT_APPLIED.includes(error.code) ? "refused" : "unusable answer";
}

function failureOf(error: unknown): EgressFailure {
  return isRejection(error) ? "unusable answer" : "unreachable";
}

function textOf(value: string | Buffer): string {
  return typeof value === "string" ? value : value.toString("hex");
}

function tlsOptionsOf({ url, tls }: DirectoryServer): ConnectionOptions {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, "");
  return {
    host,
    ...(isIP(host) === 0 && { servername: host }),
    ...(tls.caPem && trustOnly(tls.caPem)),
    ...(tls.certificatePem && { cert: cleanPem(tls.certificatePem), key: cleanPem(tls.keyPem ?? "") }),
    rejectUnauthorized: !tls.isUnverified,
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
  };
}
