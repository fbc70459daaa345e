// The denied request that the user wants explained, or requests access for.
import type { RepeatableRequest } from "../api/repeatable-request.ts";
import { Store } from "./store.ts";

interface Rejected {
  readonly request: RepeatableRequest;
  readonly wants: "reason" | "access";
}

export const rejected = new Store<Rejected | undefined>(undefined);
