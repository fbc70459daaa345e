// The servers that take part: this checkout, earlier commits and other programs, as one node or as three.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { fillKv } from "../kv/fill-kv.ts";
import { Allocations } from "../process/allocations.ts";
import { VaultCluster } from "../process/vault-cluster.ts";
import { prepareTransit } from "./beside-requests.ts";
import type { Entrant } from "./beside-run.ts";
import { checkOut } from "./commit-tree.ts";

export const THIS_CHECKOUT = join(import.meta.dirname, "../../bin/coffer");

export interface Program {
  /** "" for this checkout, a commit, or the path of a program. */
  readonly name: string;
  readonly path: string;
  readonly isCoffer: boolean;
}

/** @param folder a commit is checked out there */
export function programOf(name: string, folder: string): Program {
  if (name === "") return { name, path: THIS_CHECKOUT, isCoffer: true };
  if (existsSync(name)) return { name, path: resolve(name), isCoffer: false };
  return { name, path: checkOut(name, join(folder, name)), isCoffer: true };
}

/** Installs this checkout as the standard image has it. @returns the launcher */
export function layOutImage(folder: string): string {
  const script = join(import.meta.dirname, "../../deploy/docker/layout.ts");
  execFileSync(process.execPath, ["--no-warnings", script, folder]);
  return join(folder, "bin/vault");
}

export interface EntrantOptions {
  readonly folder: string;
  readonly nodes: number;
  readonly keys: number;
  readonly isDeployed: boolean;
  readonly countsAllocations: boolean;
}

export async function startEntrant(program: Program, options: EntrantOptions): Promise<Entrant> {
  const { folder, nodes, keys, isDeployed } = options;
  const counts = join(folder, "allocations");
  mkdirSync(counts, { recursive: true });
  const allocations = options.countsAllocations ? new Allocations(counts) : undefined;
  const env = allocations?.env ?? {};
  const cluster = await VaultCluster.start({ program: program.path, folder, nodes, isDeployed, env });
  await prepareTransit(cluster.root);
  await fillKv({ target: cluster.target, token: cluster.token, keys });
  return { name: program.name, isCoffer: program.isCoffer, cluster, allocations };
}
