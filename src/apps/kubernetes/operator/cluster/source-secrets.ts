// Watches the Secrets that one resource reads. Only their metadata is watched: the resource reads the content
// when it needs it.
import type { Logger } from "#lib/base/logger.ts";
import { type ClusterClient, type KubernetesObject, SECRETS } from "./objects.ts";
import { ResourceWatch } from "./resource-watch.ts";

export interface SecretSelection {
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

export interface SourceSecretsOptions {
  readonly client: ClusterClient;
  readonly logger: Logger;
  readonly onChange: () => void;
}

export class SourceSecrets implements Disposable {
  readonly #options: SourceSecretsOptions;
  #watch: ResourceWatch<KubernetesObject> | undefined;
  #selection = "";

  constructor(options: SourceSecretsOptions) {
    this.#options = options;
  }

  /** Replaces the previous selection. */
  follow(namespace: string | undefined, selection: SecretSelection): void {
    const text = JSON.stringify(selection);
    if (text === this.#selection) return;
    this[Symbol.dispose]();
    this.#selection = text;
    const what = { kind: SECRETS, namespace, isMetadataOnly: true } as const;
    this.#watch = new ResourceWatch({ ...this.#options, ...what, ...selection });
    this.#watch.start();
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]();
    this.#watch = undefined;
  }
}
