// The authorities that a mount trusts: its own one, which `config` makes, and others by name. Some are the
// clients' own: then the mount has no key of theirs, and their certificates say who the client is.
import { refuse } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadView, View } from "#sdk/logical/view.ts";
import type { Identity } from "./issue.ts";

/** Which part of a client's certificate names its scope, or its role. */
export const SUBJECT_FIELDS = ["CN", "O", "OU", "UID"] as const;
export type SubjectField = (typeof SUBJECT_FIELDS)[number];

/** A name for all clients, or the part of their certificates that has it. */
export type NameSource = { readonly name: string } | { readonly field: SubjectField };

export interface Authority extends Identity {
  /** Of the clients' own authority. Absent: this mount issues the certificates, and knows each of them. */
  readonly clients?: { readonly scope: NameSource; readonly role: NameSource };
}

const authorityRecord = jsonRecord<Authority>("kmip-authority", 1);
/** No other can be called so: names in paths are not empty. */
export const OWN = "";
const FOLDER = "authority/";
const keyOf = (name: string) => (name === OWN ? "own-authority" : FOLDER + name);

export function readAuthority(settings: ReadView, name: string): Authority | undefined {
  return settings.read(authorityRecord, keyOf(name));
}

/** @throws VaultError invalid_request when there is none */
export function requireAuthority(settings: ReadView, name: string): Authority {
  const found = readAuthority(settings, name);
  if (found) return found;
  return refuse(name === OWN ? "the mount has no CA yet: write its config first" : "CA not found");
}

export function writeAuthority(settings: View, name: string, authority: Authority): void {
  settings.write(authorityRecord, keyOf(name), authority);
}

export function deleteAuthority(settings: View, name: string): void {
  settings.delete(keyOf(name));
}

/** Without the mount's own one. */
export function listAuthorities(settings: ReadView, page: ListOptions = {}): Promise<string[]> {
  return settings.list(FOLDER, page);
}
