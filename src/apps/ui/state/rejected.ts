// A refused request about which the user wants to know more, or for which he asks.
import type { RepeatableRequest } from "../api/repeatable-request.ts";
import { Store } from "./store.ts";

interface Rejected {
  readonly request: RepeatableRequest;
  readonly wants: "reason" | "access";
}

export const rejected = new Store<Rejected | undefined>(undefined);
