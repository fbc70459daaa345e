// The location of content: application, cluster and namespace.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type Definition, findDefinition, requireDefinition } from "./namespaces/definition.ts";

export const placeFields = {
  application: text("Name of the application."),
  cluster: text("Name of the cluster. `default` applies to all clusters."),
  namespace: text("Name of the namespace."),
};

export interface PlaceNames {
  readonly application: string;
  readonly cluster: string;
  readonly namespace: string;
}

export interface Place extends PlaceNames {
  readonly definition: Definition;
}

type Given = Partial<PlaceNames>;

export function namesIn({ application = "", cluster = "", namespace = "" }: Given): PlaceNames {
  return { application, cluster, namespace };
}

export function findPlace(cachedStorage: ReadStorageView, given: Given): Place | undefined {
  const names = namesIn(given);
  const definition = findDefinition(cachedStorage, { application: names.application, name: names.namespace });
  return definition && { ...names, definition };
}

/** @throws VaultError not_found that says what to write first */
export function requirePlace(cachedStorage: ReadStorageView, given: Given): Place {
  const names = namesIn(given);
  const name = { application: names.application, name: names.namespace };
  return { ...names, definition: requireDefinition(cachedStorage, name) };
}

export function pathOf({ application, cluster, namespace }: PlaceNames): string {
  return `${application}/${cluster}/${namespace}`;
}

export type ConfigMount = Pick<MountContext, "path" | "namespacePath" | "random" | "wallMs">;

// Longer strings are rejected by field name.
const MAX_NAME_LETTERS = 128;
const MAX_COMMENT_LETTERS = 1000;

/** Same syntax as names in paths. */
const NAME = /^\w[\w.@-]*$/;

export function requireName(field: string, name: string): string {
  if (!NAME.test(name)) throwInvalid(`${field}: expected a name of letters, digits and . _ - @`);
  return requireShort(field, name, MAX_NAME_LETTERS);
}

export function requireComment(field: string, comment: string): string {
  return requireShort(field, comment, MAX_COMMENT_LETTERS);
}

function requireShort(field: string, text: string, most: number): string {
  if (text.length > most) throwInvalid(`${field}: at most ${most} characters`);
  return text;
}
