// Fails unless this installation verifies reads. A server without the binding would start and only warn.
import { selectBinding } from "#storage/level/native-binding.ts";

const problem = selectBinding();
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 1;
}
