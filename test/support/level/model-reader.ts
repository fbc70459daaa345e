// A thread that compares long-lived views with the model until it gets a message. It responds with the number
// of views that spanned a write.
import { parentPort, workerData } from "node:worker_threads";
import { LevelStore } from "#storage/level/level-store.ts";
import { StoreModel } from "./store-model.ts";

const { options, seed, batches } = workerData;
const model = new StoreModel(seed, batches);
const store = await LevelStore.open({ ...options, mustExist: true });
let isStopped = false;
let spanning = 0;
parentPort?.on("message", () => {
  isStopped = true;
});
parentPort?.postMessage("reading");
while (!isStopped) {
  await using view = await store.snapshot();
  const number = StoreModel.batchesIn(view);
  await store.children({ prefix: "k/", limit: 1000 });
  await model.assertShows(view, number);
  if (StoreModel.batchesIn(store) > number) spanning++;
}
await store.close();
parentPort?.postMessage(spanning);
parentPort?.close();
