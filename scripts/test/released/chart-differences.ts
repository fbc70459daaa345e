// Compares what two charts render. Additions count too: a new object needs a permission, and a new field can
// restrict.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { diff, isDeepStrictEqual } from "node:util";
import { parse, parseAllDocuments } from "yaml";
import { findProgram } from "#test/kubernetes/programs.ts";
import { RENDERINGS, type Rendering } from "./chart-values.ts";
import type { Difference } from "./verdict.ts";

type Change = Omit<Difference, "source">;

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

const CHART = "deploy/helm/coffer";
/** Checksums follow from other fields, and the annotations of alerts are prose. */
const IGNORED = /\.annotations\.coffer\/(config|pod-template)$|\.rules\.\w+\.annotations$/;
const ALERT = /^PrometheusRule\/.*\.rules\.\w+$/;

export function chartDifferences(released: string, current: string): Difference[] {
  const changes = Object.entries(RENDERINGS).flatMap(([name, rendering]) => {
    const [was, now] = [render(released, rendering), render(current, rendering)];
    if (typeof was === "string") throw new Error(`the previous chart rejects the values "${name}": ${was}`);
    const found = typeof now === "string" ? [{ subject: "helm template", error: now }] : changesIn(was, now);
    return found.map((change) => ({ ...change, name }));
  });
  console.log(`chart: ${Object.keys(RENDERINGS).length} renderings`);
  // The error names the values, because a change that is right for some can be a break for others.
  return [...Map.groupBy(changes, ({ subject, error }) => `${subject} ${error}`).values()].flatMap((same) =>
    same.slice(0, 1).map(({ subject, error }) => ({
      source: "chart",
      subject,
      error: `${error} (with ${same.map(({ name }) => name).join(", ")})`,
    })),
  );
}

/** @returns the objects by kind and name, or Helm's error */
function render(tree: string, { values, flags = ["--api-versions=v1/Pod"] }: Rendering): object | string {
  const chart = join(tree, CHART);
  const words = ["template", "vault", chart, "--namespace=vault", "--values=-", ...flags];
  const options = { input: JSON.stringify(values), encoding: "utf8", maxBuffer: 2 ** 26 } as const;
  const { error, status, stdout, stderr } = spawnSync(findProgram("helm") ?? "helm", words, options);
  if (error) throw error;
  if (status !== 0) return stderr.trim();
  const { version } = parse(readFileSync(join(chart, "Chart.yaml"), "utf8"));
  const objects = parseAllDocuments(stdout.replaceAll(version, "VERSION"), { merge: true }).flatMap(
    (one) => one.toJS() ?? [],
  );
  return byName(objects);
}

/** A Job's name ends with a digest of its fields, which would hide them behind one removal and one addition. */
export function byName(objects: readonly Manifest[]): Record<string, Manifest> {
  return Object.fromEntries(
    objects.map((one) => {
      const name =
        one.kind === "Job" ? one.metadata.name.replace(/-[\da-f]{8}$/, "-DIGEST") : one.metadata.name;
      return [`${one.kind}/${name}`, { ...one, metadata: { ...one.metadata, name } }];
    }),
  );
}

export function changesIn(was: unknown, now: unknown, subject = ""): Change[] {
  if (isDeepStrictEqual(was, now) || IGNORED.test(subject)) return [];
  if (now === undefined) return [{ subject, error: "removed" }];
  if (was === undefined)
    return ALERT.test(subject) ? [] : [{ subject, error: `added ${JSON.stringify(now)}` }];
  const [before, after] = [membersOf(was), membersOf(now)];
  if (before && after)
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
      changesIn(before.get(key), after.get(key), subject ? `${subject}.${key}` : key),
    );
  const isFile = typeof was === "string" && typeof now === "string" && was.includes("\n");
  return [
    {
      subject,
      error: isFile ? changedLines(was, now) : `was ${JSON.stringify(was)}, is ${JSON.stringify(now)}`,
    },
  ];
}

/** The items of a list are matched by name if each has its own, so that an insertion is one change. */
function membersOf(value: unknown): Map<string, unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const named = new Map(value.map((item, at) => [String(item?.name ?? item?.alert ?? at), item]));
  return named.size === value.length ? named : new Map(Object.entries(value));
}

function changedLines(was: string, now: string): string {
  return diff(now.split("\n"), was.split("\n"))
    .flatMap(([change, line]) => (change === 0 ? [] : `${change > 0 ? "+" : "-"} ${line.trim()}`))
    .join("\n");
}
