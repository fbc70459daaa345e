// A path's declaration alone decides which node serves it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import { NodeRoutes, systemEngine } from "#core/router/node-routes.ts";
import { definePath, reads, type ServingNode } from "#sdk/logical/path.ts";

const aPath = (pattern: string, runsOn?: ServingNode) =>
  definePath<unknown>()({
    pattern,
    summary: "A path.",
    ...(runsOn && { runsOn }),
    operations: { read: reads(() => undefined) },
  });

test("a node serves node-local paths, and forwards all others to the leader", () => {
  const system = systemEngine([
    aPath("health", "asked"),
    aPath("mounts"),
    aPath("storage/raft/join", "asked"),
  ]);
  const routes = new NodeRoutes(system);
  const paths = new DeclaredPaths({ system: system.paths, rawBodies: [], findRoute: () => undefined });
  for (const [path, servingNode] of [
    ["sys/health", "asked"],
    ["sys/mounts", "leader"],
    ["sys/storage/raft/join", "asked"],
    ["sys/nothing", "leader"],
    ["secret/health", "leader"],
  ] as const) {
    assert.equal(paths.ofSystem(path)?.runsOn ?? "leader", servingNode, path);
    assert.equal(routes.find(path) !== undefined, servingNode === "asked", path);
  }
});
