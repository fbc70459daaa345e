// A reporter for Node's test runner: each failed test with its place and error, for the end of `npm test`, where several
// runs lie above each other.
import { relative } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

// biome-ignore lint/style/noDefaultExport: the runner takes a reporter as a default export
export default async function* failedTests(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const { type, data } of events) {
    if (type !== "test:fail") continue;
    const { error } = data.details;
    // Of a suite only its tests are of interest.
    if ((error as { failureType?: string }).failureType === "subtestsFailed") continue;
    const place = `${relative(process.cwd(), data.file ?? "")}:${data.line}`;
    yield `\n✖ ${data.name} (${place})\n${inspect(error.cause ?? error)}\n`;
  }
}
