// The inherited and direct releases that form a read, in the order in which they apply.
import { addressesIn, holdsAddress } from "#sdk/framework/bound-cidrs.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { DEFAULT_CLUSTER, type Definition, lineageOf } from "../namespaces/definition.ts";
import type { PlaceNames } from "../place.ts";
import { type ActiveRelease, findHead, type Head } from "../releases/stored-release.ts";

export interface Instance {
  readonly address: string;
  readonly label: string;
  /** Fallback cluster if the requested one has no settings. */
  readonly dataCenter: string;
}

export interface Layer extends PlaceNames {
  readonly definition: Definition;
  readonly head: Head;
  readonly release: ActiveRelease;
}

/** @returns none when nothing was released; `undefined`: there is no such namespace */
export function layersOf(
  cachedStorage: ReadStorageView,
  { application, cluster, namespace }: PlaceNames,
  instance: Instance,
): readonly Layer[] | undefined {
  const lineage = lineageOf(cachedStorage, { application, name: namespace });
  if (lineage.length === 0) return undefined;
  return lineage.flatMap((definition) => {
    const layers = clustersFor(cluster, instance.dataCenter).flatMap((name) =>
      layerIn(cachedStorage, definition, name, instance),
    );
    return definition.mergesClusters ? layers : layers.slice(0, 1);
  });
}

/** In Apollo's lookup order. */
export function clustersFor(cluster: string, dataCenter: string): readonly string[] {
  return [...new Set([cluster, dataCenter, DEFAULT_CLUSTER])].filter((name) => name !== "");
}

function layerIn(
  cachedStorage: ReadStorageView,
  definition: Definition,
  cluster: string,
  instance: Instance,
): readonly Layer[] {
  const head = findHead(cachedStorage, { definition, cluster });
  const release = head && releaseFor(head, instance);
  if (!release) return [];
  return [
    { application: definition.application, cluster, namespace: definition.name, definition, head, release },
  ];
}

function releaseFor({ active, canary }: Head, { address, label }: Instance): ActiveRelease | undefined {
  if (!canary) return active;
  const isFirst = canary.labels.includes(label) || holdsAddress(addressesIn(canary.addresses), address);
  return isFirst ? canary : active;
}
