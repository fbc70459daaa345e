// What the models of Azure and Google Cloud share. They follow the vendors' documentation, and serve the
// accounts contract as well as Vault.
import type { Question } from "#test/accounts/over-http.ts";

export type ModelResponse = readonly [
  status: number,
  content?: string | object,
  headers?: Record<string, string>,
];

export interface ModelClock {
  nowMs(): number;
  pause(ms: number): Promise<void>;
}

export interface CloudModel {
  /** How long a new account is unknown to the cloud's other services. */
  lagMs: number;
  /** How long a write takes, during which it conflicts with others. */
  writeMs: number;
  /** Denies a call for lack of permission. */
  denies: (question: Question) => boolean;
  respond(question: Question): Promise<ModelResponse>;
}

export const GRANTED: ModelResponse = [
  200,
  { access_token: "token", token_type: "Bearer", expires_in: 3599 },
];
