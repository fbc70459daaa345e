// `npm test -- --containers [filter ...]`: tests with real containers of the image that it builds. Without an engine they are skipped
// aloud, in the gate that is a failure.
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { availableParallelism } from "node:os";
import { ContainerEngine } from "#test/containers/container-engine.ts";
import { buildImage } from "#test/containers/test-image.ts";
import { REPORTER } from "./results.ts";

const IMAGE = "coffer:test";

const filters = process.argv.slice(2).filter((word) => !word.startsWith("--"));
const files = globSync("test/packaging/containers/*.containers.ts").filter(
  (file) => filters.length === 0 || filters.some((word) => file.includes(word)),
);
if (files.length === 0) throw new Error(`no file of container tests matches ${filters.join(" ")}`);

await using engine = await ContainerEngine.find();
if (engine) process.exitCode = runAll(engine.environment);
else {
  console.error("skipped: no container engine is here, and none can be started (docker.io, as root)");
  if (process.env.COFFER_CI) process.exitCode = 1;
}

function runAll(env: NodeJS.ProcessEnv): number {
  const base = buildImage(IMAGE, env);
  const atOnce = `--test-concurrency=${availableParallelism()}`;
  const flags = ["--no-warnings", "--test", `--test-reporter=${REPORTER}`, "--test-timeout=300000", atOnce];
  const { status } = spawnSync(process.execPath, [...flags, ...files], {
    stdio: "inherit",
    env: {
      ...env,
      COFFER_IMAGE: IMAGE,
      COFFER_BASE: base,
      // Removes what tests leave, and would have to be pulled. Ours remove their containers themselves.
      TESTCONTAINERS_RYUK_DISABLED: env.TESTCONTAINERS_RYUK_DISABLED ?? "true",
      // Tests publish their ports on loopback. On a machine that is a container itself another address would be tried.
      TESTCONTAINERS_HOST_OVERRIDE: env.TESTCONTAINERS_HOST_OVERRIDE ?? "127.0.0.1",
    },
  });
  return status ?? 1;
}
