// A program that logs faster than anybody reads. Like the server's, its start opens Node's own stream at standard error.
import { ProgramLog } from "#lib/logging/program-log.ts";

process.stderr.on("error", () => {});
const log = new ProgramLog({ level: "info", format: "standard" }, "flood");
for (let line = 0; line < Number(process.argv[2]); line++) log.info(`line ${line}.`);
process.stdout.write("done");
process.stdin.once("data", () => log.info("the last one"));
