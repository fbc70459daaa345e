// The process that holds a PKCS#11 module, whose library is its argument.
import { serveLibrary } from "#integrations/pkcs11/module/serve-module.ts";

serveLibrary(process.argv[2] ?? "");
