// What templates use: Vault, the environment, files and the clock. The caller of `render` provides it.
import type { VaultDependency, VaultResponse } from "./vault/dependency.ts";

export interface TemplatePorts {
  /** Vault's response; undefined until it has arrived. */
  vaultResponse(dependency: VaultDependency): VaultResponse | undefined;
  environmentVariable(name: string): string | undefined;
  files: TemplateFiles;
  /** Milliseconds since the Unix epoch. */
  nowMs(): number;
}

/** Errors have messages for the template's author. */
export interface TemplateFiles {
  read(path: string): Uint8Array;
  write(path: string, content: Uint8Array, options: FileOptions): void;
}

export interface FileOptions {
  permissions: number;
  /** Names or numbers; empty to keep the current ones. */
  user: string;
  group: string;
  appends: boolean;
}
