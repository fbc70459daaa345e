// A host of git repositories, as git's own program serves them.
import { spawn } from "node:child_process";
import type { Host } from "./little-internet.ts";

/** @param folder of bare repositories. @param password that everybody needs */
export function gitHost(folder: string, password: string): Host {
  return (incoming, outgoing) => {
    const given = Buffer.from(
      String(incoming.headers.authorization).split(" ")[1] ?? "",
      "base64",
    ).toString();
    if (!given.endsWith(`:${password}`)) {
      outgoing.writeHead(401, { "www-authenticate": "Basic" }).end("who are you?");
      return;
    }
    const [path = "", query = ""] = (incoming.url ?? "").split("?");
    const backend = spawn("git", ["http-backend"], {
      env: {
        PATH: process.env.PATH,
        GIT_PROJECT_ROOT: folder,
        GIT_HTTP_EXPORT_ALL: "1",
        REMOTE_USER: "program",
        PATH_INFO: path,
        QUERY_STRING: query,
        REQUEST_METHOD: incoming.method,
        CONTENT_TYPE: incoming.headers["content-type"],
        HTTP_CONTENT_ENCODING: incoming.headers["content-encoding"] as string | undefined,
      },
    });
    incoming.pipe(backend.stdin);
    void respond();

    async function respond(): Promise<void> {
      const whole = Buffer.concat(await backend.stdout.toArray());
      const end = whole.indexOf("\r\n\r\n");
      const lines = whole.subarray(0, end).toString().split("\r\n");
      const headers = Object.fromEntries(lines.map((line) => line.split(": ")));
      const { Status: status = "200", ...others } = headers;
      outgoing.writeHead(Number.parseInt(status, 10), others).end(whole.subarray(end + 4));
    }
  };
}
