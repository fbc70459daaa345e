// Generates a root token, authorized by a quorum of keys. One attempt at a time, in the memory of the leader.
// The tokens module creates the token once the quorum is complete.
import { utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import { readPgpKey } from "../share-delivery.ts";
import type { Mandate } from "./mandate.ts";
import { type GivenKey, QuorumProgress, readGivenKey, type ShareAuthority } from "./share-authority.ts";

/** `hvs.` and 24 characters. The token is combined with a one-time password of the same length. */
export const ROOT_TOKEN_BYTES = 28;

/** Without either field, the node generates a one-time password. Absent fields are "". */
export interface RootTokenRequest {
  otp: string;
  pgpKey: string;
}

export interface RootStatus {
  started: boolean;
  nonce: string;
  progress: number;
  required: number;
  pgpFingerprint: string;
}

/** How the token is encoded for the operator who started the attempt. */
export type RootEnvelope = { kind: "otp"; otp: string } | { kind: "pgp"; key: string };

export interface RootStep {
  status: RootStatus;
  /** The quorum is complete: the token may be created, once. */
  envelope: RootEnvelope | undefined;
}

interface Attempt {
  mandate: Mandate;
  progress: QuorumProgress;
  envelope: RootEnvelope;
  pgpFingerprint: string;
}

export class RootAttempts {
  readonly #authority: ShareAuthority;
  #attempt: Attempt | undefined;

  constructor(authority: ShareAuthority) {
    this.#authority = authority;
  }

  status(): RootStatus {
    return this.#statusOf(this.#current());
  }

  /** @returns the one-time password, if it was created here: it is shown once @throws VaultError */
  async start(request: RootTokenRequest): Promise<{ status: RootStatus; otp: string }> {
    this.#requireNone();
    // Throws if the cluster has no such keys.
    this.#authority.required;
    const made = request.otp === "" && request.pgpKey === "" ? randomBase62(ROOT_TOKEN_BYTES) : "";
    const attempt = await attemptFor(request, made);
    this.#requireNone();
    this.#attempt = { ...attempt, mandate: this.#authority.mandate() };
    return { status: this.status(), otp: made };
  }

  cancel(): void {
    this.#attempt?.progress.reset();
    this.#attempt = undefined;
  }

  /** @throws VaultError invalid_request; after a wrong key, all entered keys are discarded */
  async update({ key, nonce }: GivenKey): Promise<RootStep> {
    const share = readGivenKey(key);
    const attempt = this.#current();
    if (!attempt) throwInvalid("no root generation in progress");
    const { required } = this.#authority;
    const shares = attempt.progress.enter(share, nonce, required);
    if (!shares) return { status: this.status(), envelope: undefined };
    const rejection = await this.#authority.rejection(shares);
    if (rejection !== undefined)
      throwInvalid(`root generation aborted: unable to authenticate: ${rejection}`);
    if (this.#current() !== attempt) throwInvalid("no root generation in progress");
    this.#attempt = undefined;
    return { status: { ...this.#statusOf(attempt), progress: required }, envelope: attempt.envelope };
  }

  #current(): Attempt | undefined {
    if (this.#attempt?.mandate.holds === false) this.cancel();
    return this.#attempt;
  }

  #requireNone(): void {
    if (this.#current()) throwInvalid("root generation already in progress");
  }

  #statusOf(attempt: Attempt | undefined): RootStatus {
    return {
      started: attempt !== undefined,
      nonce: attempt?.progress.nonce ?? "",
      progress: attempt?.progress.entered ?? 0,
      required: this.#authority.config.threshold,
      pgpFingerprint: attempt?.pgpFingerprint ?? "",
    };
  }
}

async function attemptFor(
  { otp, pgpKey }: RootTokenRequest,
  made: string,
): Promise<Omit<Attempt, "mandate">> {
  const progress = new QuorumProgress("root generation");
  const password = otp || made;
  if (password === "") {
    const { fingerprint } = await readPgpKey(pgpKey);
    return { progress, envelope: { kind: "pgp", key: pgpKey }, pgpFingerprint: fingerprint };
  }
  if (pgpKey !== "") throwInvalid("otp and pgp_key cannot be given together");
  if (utf8(password).length !== ROOT_TOKEN_BYTES) throwInvalid("OTP string has incorrect length");
  return { progress, envelope: { kind: "otp", otp: password }, pgpFingerprint: "" };
}
