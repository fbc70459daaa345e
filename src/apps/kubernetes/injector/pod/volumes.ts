// The volumes that an injected pod gets, and where its containers see them.
import { CACHE_FOLDER, HOME } from "./agent-config.ts";
import type { Annotations } from "./annotations.ts";
import type { Mode } from "./mode.ts";
import type { VolumeMount } from "./pod.ts";
import type { SecretFile } from "./secret-files.ts";

export const CONFIG_FOLDER = "/vault/configs";

/** In memory, so that no secret reaches a disk. */
const inMemory = (name: string): object => ({ name, emptyDir: { medium: "Memory" } });

export interface InjectedVolumes {
  readonly volumes: readonly object[];
  /** With the files that the pod's own containers read. */
  readonly shared: readonly VolumeMount[];
  /** Mounted only in the agents, in addition to the shared and home volumes. */
  readonly forAgents: readonly VolumeMount[];
}

export function injectedVolumes(
  annotations: Annotations,
  mode: Mode,
  files: readonly SecretFile[],
): InjectedVolumes {
  const main = annotations.text("secret-volume-path");
  const others = [...new Set(files.map(({ folder }) => folder))].filter((folder) => folder !== main);
  const shared = [
    { name: "vault-secrets", mountPath: main },
    ...others.map((mountPath, at) => ({ name: `vault-secrets-custom-${at}`, mountPath })),
  ];
  const given = [
    mounted("vault-config", CONFIG_FOLDER, "configMap", { name: annotations.text("agent-configmap") }),
    mounted("extra-secrets", "/vault/custom", "secret", {
      secretName: annotations.text("agent-extra-secret"),
    }),
    mounted("vault-tls-secrets", "/vault/tls", "secret", { secretName: annotations.text("tls-secret") }),
  ].filter(({ isWanted }) => isWanted);
  const cache = mode.sharesCache ? [{ name: "vault-agent-cache", mountPath: CACHE_FOLDER }] : [];
  return {
    volumes: [
      ...(mode.hasInit ? [inMemory("home-init")] : []),
      ...(mode.hasResident ? [inMemory("home-sidecar")] : []),
      ...[...shared, ...cache].map(({ name }) => inMemory(name)),
      ...given.map(({ volume }) => volume),
    ],
    shared,
    forAgents: [...given.map(({ mount }) => mount), ...cache],
  };
}

/** Each of the two agents has a separate home directory, since it contains the agent's token. */
export function homeMount(isInit: boolean): VolumeMount {
  return { name: isInit ? "home-init" : "home-sidecar", mountPath: HOME };
}

/** A ConfigMap or Secret that an annotation names; omitted if the name is empty. */
function mounted(name: string, mountPath: string, kind: string, source: Readonly<Record<string, string>>) {
  return {
    isWanted: Object.values(source).every((text) => text !== ""),
    volume: { name, [kind]: source },
    mount: { name, mountPath, readOnly: true },
  };
}
