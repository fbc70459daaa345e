// Finds the accounts that work only with an older password than the one that Coffer has last set. They are
// reported. The leader repeats a rotation that is pending, but leaves a password that someone has restored.
import { Secret } from "#lib/base/secret.ts";
import type { CredentialKind, LoginOutcome } from "#sdk/logical/effects/credential-kind.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { EXTERNAL_WORK_PREFIX, type ExternalCallRunner, type FindMountOf } from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { MAX_MOUNTS, type MountEntry, pathFromRoot, storedAt } from "../state/mount-entry.ts";
import { Transaction } from "../state/transaction.ts";
import { isIn } from "./confirmed-change.ts";
import {
  type CredentialPlace,
  credentialKey,
  credentialPrefix,
  credentialRecord,
  fallbackPrefix,
  parsePlace,
  writeCredential,
} from "./credential-entry.ts";
import { earlierPasswords, fellBack, isFallback } from "./rotation.ts";

const AT_ONCE = 8;

export interface PasswordFallback extends CredentialPlace {
  readonly sinceWallMs: number;
  /** No rotation is pending. */
  readonly isRestored: boolean;
}

/** Reads one index for each namespace, and only the records that it names. */
export async function findFallbacks(transaction: Transaction): Promise<PasswordFallback[]> {
  const found: PasswordFallback[] = [];
  for (const folder of await transaction.children(EXTERNAL_WORK_PREFIX, { limit: MAX_MOUNTS })) {
    const namespace = folder.slice(0, -1);
    const prefix = fallbackPrefix(namespace);
    for await (const keys of transaction.allKeys(prefix))
      for (const key of keys) {
        const place = parsePlace(namespace, key.slice(prefix.length));
        // Earlier releases do not maintain the index.
        const entry = transaction.peek(credentialRecord, credentialKey(place));
        if (!entry || !isFallback(entry)) continue;
        const isRestored = entry.next === entry.current && !entry.isRestored;
        found.push({ ...place, sinceWallMs: entry.fallbackSinceWallMs ?? 0, isRestored });
      }
  }
  return found;
}

export interface PasswordFallbacksOptions
  extends Pick<CoreThread, "store" | "barrier" | "transactor" | "logger" | "logTimeMs"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
  mountsWhere(transaction: Transaction, has: (engine: AnyEngine) => boolean): Promise<readonly MountEntry[]>;
  wallMs(): number;
}

interface OwnLogin {
  readonly mount: OpenMount;
  readonly kind: CredentialKind<unknown>;
  readonly name: string;
}

export class PasswordFallbacks {
  readonly #options: PasswordFallbacksOptions;
  /** The reports that are being committed, by credential key. */
  readonly #reports = new Map<string, Promise<void>>();

  constructor(options: PasswordFallbacksOptions) {
    this.#options = options;
  }

  /** As `findFallbacks`, with the path of each mount. */
  async list(transaction: Transaction): Promise<(PasswordFallback & { readonly mount: string })[]> {
    return (await findFallbacks(transaction)).flatMap((fallback) => {
      const mount = this.#options.findMount(transaction, fallback.namespace, fallback.accessor);
      return mount ? [{ ...fallback, mount: pathFromRoot(mount.entry) }] : [];
    });
  }

  /** Records a login with `accepted`, if that is a previous password. Never rejects. */
  report(mount: OpenMount, kind: string, name: string, accepted: string): Promise<void> {
    const place = { namespace: storedAt(mount.entry).namespace, accessor: mount.entry.accessor, kind, name };
    const key = credentialKey(place);
    return this.#reports.getOrInsertComputed(key, () =>
      this.#record(place, pathFromRoot(mount.entry), accepted).finally(() => this.#reports.delete(key)),
    );
  }

  async #record(place: CredentialPlace, mount: string, accepted: string): Promise<void> {
    const { transactor, logger, wallMs } = this.#options;
    const fields = { mount, kind: place.kind, name: place.name };
    try {
      const { result: isNew } = await transactor.run((transaction) => {
        const entry = transaction.read(credentialRecord, credentialKey(place));
        if (!entry || isFallback(entry) || !earlierPasswords(entry).includes(accepted)) return false;
        writeCredential(transaction, place, fellBack(entry, transaction.nowMs, wallMs()));
        return true;
      });
      if (isNew) logger.warn("a mount logs in with its previous password", fields);
    } catch (error) {
      logger.warn("a mount logs in with its previous password", { ...fields, error: String(error) });
    }
  }

  /** Logs in once for each mount and connection that has been rotated, since an idle one reports nothing. */
  async probe(signal: AbortSignal): Promise<void> {
    if (this.#options.externalCalls.holdReason() !== undefined) return;
    const waiting = (await Array.fromAsync(this.#ownLogins())).values();
    const workOff = async (): Promise<void> => {
      for (const login of waiting) if (!signal.aborted) await this.#probeOne(login, signal);
    };
    await Promise.all(Array.from({ length: AT_ONCE }, workOff));
  }

  async *#ownLogins(): AsyncGenerator<OwnLogin> {
    const { mountsWhere, findMount } = this.#options;
    const kindsOf = ({ credentials = [] }: AnyEngine) =>
      credentials.filter((one) => one.isOwnLogin && one.login);
    const transaction = this.#now();
    for (const entry of await mountsWhere(transaction, (engine) => kindsOf(engine).length > 0)) {
      const { namespace } = storedAt(entry);
      const mount = findMount(transaction, namespace, entry.accessor);
      if (!mount) continue;
      for (const kind of kindsOf(mount.engine)) {
        const prefix = `${credentialPrefix(namespace)}${entry.accessor}/${kind.name}/`;
        for await (const keys of transaction.allKeys(prefix))
          yield* keys.map((key) => ({ mount, kind, name: key.slice(prefix.length) }));
      }
    }
  }

  async #probeOne({ mount, kind, name }: OwnLogin, stopped: AbortSignal): Promise<void> {
    const { externalCalls, logger } = this.#options;
    const { accessor } = mount.entry;
    const key = credentialKey({
      namespace: storedAt(mount.entry).namespace,
      accessor,
      kind: kind.name,
      name,
    });
    const entry = this.#now().peek(credentialRecord, key);
    const earlier = entry ? earlierPasswords(entry) : [];
    // A pending change logs in anyway.
    if (!entry?.current || earlier.length === 0 || entry.next !== undefined) return;
    const { current } = entry;
    const earlierInUse = async (call: ExternalCall): Promise<string | undefined> => {
      const logIn = async (password: string): Promise<LoginOutcome> =>
        (await kind.login?.logIn(mount.instance, name, Secret.ofText(password), call)) ?? "failed";
      if (kind.login?.serversOf(name, call.cachedStorage) === undefined) return undefined;
      if ((await logIn(current)) !== "rejected") return undefined;
      for (const password of earlier) if (isIn(await logIn(password))) return password;
      return undefined;
    };
    try {
      const accepted = await externalCalls.run(mount, entry, earlierInUse, { stopped });
      if (accepted !== undefined) await this.report(mount, kind.name, name, accepted);
    } catch (error) {
      logger.debug("cannot check a mount's password", { kind: kind.name, name, error: String(error) });
    }
  }

  #now(): Transaction {
    const { store, barrier, logTimeMs } = this.#options;
    return new Transaction({ store, barrier, nowMs: logTimeMs() });
  }
}
