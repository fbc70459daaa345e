// What all files of one release share.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Architecture } from "../build/runtime-packages.ts";

const ROOT = join(import.meta.dirname, "../..");

export const SUMMARY = "Secrets server that speaks Vault's HTTP API";

/** For tar: nothing in an archive depends on who made it. */
export const REPRODUCIBLE = ["--sort=name", "--format=gnu", "--numeric-owner"];
export const ROOT_OWNS = ["--owner=0", "--group=0"];

export interface Release {
  readonly version: string;
  readonly architecture: Architecture;
  /** The time of everything in its files, since 1970. */
  readonly seconds: number;
  /** Default: true. For tests a large package is made sooner. */
  readonly isCompressed?: boolean;
}

export function currentVersion(): string {
  return (JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as { version: string }).version;
}

/** SOURCE_DATE_EPOCH, else the time of the commit. */
export function sourceSeconds(): number {
  const given = process.env.SOURCE_DATE_EPOCH;
  return Number(
    given ?? execFileSync("git", ["log", "-1", "--format=%ct"], { cwd: ROOT, encoding: "utf8" }).trim(),
  );
}

/** A file of deploy/packages. */
export function packagedFile(name: string): string {
  return readFileSync(join(ROOT, "deploy/packages", name), "utf8");
}

/** The release's image has no shell, so its tag differs from that of the image from deploy/docker/build. */
export function imageTagOf(version: string): string {
  return `${version}-minimal`;
}
