// Streams files that are too large for the tab's memory between the browser's disk and the server.
import { fill, t } from "../texts/texts.ts";
import { ApiError, apiPath, send } from "./client.ts";
import { objectOf, parseJson, textOf, textsOf } from "./json.ts";
import { currentAddress } from "./nodes.ts";
import { dataAt } from "./read.ts";
import { addRecentRequest } from "./recent-requests.ts";
import { session } from "./session.ts";

interface FileTransfer {
  readonly path: string;
  /** The equivalent shell command. */
  readonly command: string;
  readonly signal: AbortSignal;
  /** @param all 0 if unknown */
  progress(done: number, all: number): void;
}

/** Lets a user whose session has expired log in before the transfer, and not after it. */
async function begin({ path, command }: FileTransfer, method: "GET" | "POST"): Promise<void> {
  await send({ method: "GET", path: "auth/token/lookup-self", isQuiet: true });
  addRecentRequest({ method, path, command });
}

/** @throws ApiError, and the browser's error if its disk is full */
export async function downloadFile(transfer: FileTransfer): Promise<Blob> {
  await begin(transfer, "GET");
  const { path, signal, progress } = transfer;
  const headers = { "X-Vault-Token": session.value?.token ?? "" };
  const response = await fetch(currentAddress() + apiPath(path), { headers, signal, cache: "no-store" });
  if (!response.ok || !response.body) throw rejectionOf(response.status, await response.text());
  const all = Number(response.headers.get("Content-Length") ?? 0);
  let done = 0;
  const counted = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, out) {
      done += chunk.length;
      progress(done, all);
      out.enqueue(chunk);
    },
  });
  const pieces = response.body.pipeThrough(counted);
  const place = await placeOnDisk();
  if (!place) return new Response(pieces).blob();
  await pieces.pipeTo(await place.createWritable(), { signal });
  return place.getFile();
}

const NAME = "download";

/** A file in the origin's private storage; `undefined` if there is none, as over HTTP. */
async function placeOnDisk(): Promise<FileSystemFileHandle | undefined> {
  try {
    const folder = await navigator.storage.getDirectory();
    const place = await folder.getFileHandle(NAME, { create: true });
    return "createWritable" in place ? place : undefined;
  } catch {
    return undefined;
  }
}

/** Called after the browser has saved the file. */
export async function forgetDownload(): Promise<void> {
  try {
    await (await navigator.storage.getDirectory()).removeEntry(NAME);
  } catch {
    // The file does not exist.
  }
}

/** @throws ApiError */
export async function uploadFile(file: File, transfer: FileTransfer): Promise<void> {
  await begin(transfer, "POST");
  const { path, signal, progress } = transfer;
  // Only XMLHttpRequest reports the progress of an upload.
  const request = new XMLHttpRequest();
  request.open("POST", currentAddress() + apiPath(path));
  // The user may have canceled by now.
  signal.throwIfAborted();
  request.setRequestHeader("X-Vault-Token", session.value?.token ?? "");
  request.upload.onprogress = ({ loaded, total }) => progress(loaded, total);
  await new Promise<void>((resolve, reject) => {
    signal.addEventListener("abort", () => request.abort());
    request.onabort = () => reject(signal.reason);
    request.onerror = () => interruption().then(reject, reject);
    request.onload = () => {
      if (request.status >= 200 && request.status < 300) resolve();
      else reject(rejectionOf(request.status, request.responseText));
    };
    request.send(file);
  });
}

/** A standby that cannot forward the upload redirects to the leader, which the browser may not reach. */
async function interruption(): Promise<Error> {
  const address = textOf((await dataAt("sys/leader")).leader_address);
  return address === "" ? new ApiError(0, "") : new Error(fill(t.uploadInterrupted, { address }));
}

function rejectionOf(status: number, text: string): ApiError {
  try {
    return new ApiError(status, textsOf(objectOf(parseJson(text)).errors).join("; "));
  } catch {
    return new ApiError(status, "");
  }
}
