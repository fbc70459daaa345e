// A step of `npm run check`: no server code goes around the authorization path without being listed.
import { globSync, readFileSync } from "node:fs";
import { authorizationProblems } from "./authorization-rules.ts";

/** These programs are API clients. */
const CLIENTS = /^apps\/(?!server\/|policy-test\/)/;

const paths = globSync("**/*.ts", { cwd: "src" }).filter((path) => !CLIENTS.test(path));
const problems = authorizationProblems(
  new Map(paths.map((path) => [path, readFileSync(`src/${path}`, "utf8")])),
);
for (const problem of problems) console.error(problem);
process.exitCode = problems.length === 0 ? 0 : 1;
