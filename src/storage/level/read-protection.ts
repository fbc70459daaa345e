// Importing this module selects the native library, so it must precede the import of `level`.
import { selectBinding } from "./native-binding.ts";

/** Why this installation does not verify what it reads from tables; `undefined` if it does. */
export const WHY_READS_ARE_UNVERIFIED: string | undefined = selectBinding();
