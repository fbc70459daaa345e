// Handles one message. First its term decides who is out of date (Raft paper §5.1), then the role handles it.
import { type DropReason, propose } from "../leading/proposals.ts";
import type { Message, TermedMessage } from "../message.ts";
import { stepCandidate } from "../roles/candidate.ts";
import { handleVoteRequest, protectsLeader } from "../roles/elections.ts";
import { stepFollower } from "../roles/follower.ts";
import { stepLeader } from "../roles/leader.ts";
import { becomeFollower } from "../roles/transitions.ts";
import { send } from "../state/outbox.ts";
import type { RaftState } from "../state/raft-state.ts";
import { malformation } from "./message-check.ts";

/**
 * Why a message had no effect at all. `malformed` and `term-jump` deserve an alarm: no correct member sends
 * such. `unknown-peer`: a response from a node that is not, or no longer, a member. `dropped`: a proposal.
 */
export type StepRejection =
  | { readonly kind: "malformed"; readonly detail: string }
  | { readonly kind: "term-jump"; readonly term: number; readonly ownTerm: number }
  | { readonly kind: "unknown-peer" }
  | { readonly kind: "dropped"; readonly reason: DropReason };

/** Handles a message from a peer, or one to this node itself that storage has released. */
export function step(state: RaftState, message: Message): StepRejection | undefined {
  const detail = message.to === state.id ? malformation(message) : "the message is for another node";
  if (detail !== undefined) return { kind: "malformed", detail };
  if (isResponse(message) && state.tracker.progressOf(message.from) === undefined) {
    return { kind: "unknown-peer" };
  }
  if (message.kind === "propose") return stepProposal(state, message);
  if (message.kind === "read-index") {
    stepRole(state, message);
    return undefined;
  }
  if (message.term > state.term + state.options.maxTermJump) {
    return { kind: "term-jump", term: message.term, ownTerm: state.term };
  }
  if (admitTerm(state, message)) stepTerm(state, message);
  return undefined;
}

/** Raises this node's term to the message's where necessary. False when the message is done with. */
function admitTerm(state: RaftState, message: TermedMessage): boolean {
  if (message.term < state.term) {
    respondStale(state, message);
    return false;
  }
  if (message.term === state.term) return true;
  switch (message.kind) {
    case "pre-vote":
      // A pre-vote request changes no term.
      return message.transfer || !protectsLeader(state);
    case "pre-vote-response":
      // A granted pre-vote repeats this node's future term; a rejection carries a real term.
      if (message.rejected) becomeFollower(state, message.term, 0);
      return true;
    case "vote":
      if (!message.transfer && protectsLeader(state)) return false;
      becomeFollower(state, message.term, 0);
      return true;
    case "append":
    case "heartbeat":
    case "snapshot":
      becomeFollower(state, message.term, message.from);
      return true;
    default:
      becomeFollower(state, message.term, 0);
      return true;
  }
}

/** The sender is behind. It gets a response only if it could not find that out otherwise. */
function respondStale(state: RaftState, message: TermedMessage): void {
  const envelope = { from: state.id, to: message.from, term: state.term };
  const { checkQuorum, preVote } = state.options;
  switch (message.kind) {
    case "append":
    case "heartbeat":
      // This node may have raised its term while it was cut off; the leader's followers now reject its votes,
      // and it rejects the leader's messages. A response with the higher term makes the leader step down,
      // which resolves this.
      if (!checkQuorum && !preVote) return;
      send(state, {
        ...envelope,
        kind: "append-response",
        index: 0,
        rejected: false,
        hintIndex: 0,
        hintTerm: 0,
      });
      return;
    case "pre-vote":
      // Without a response, a candidate with a worse log but a higher term could wait forever.
      send(state, { ...envelope, kind: "pre-vote-response", rejected: true });
      return;
    default:
      return;
  }
}

function stepTerm(state: RaftState, message: TermedMessage): void {
  if (message.kind === "vote" || message.kind === "pre-vote") handleVoteRequest(state, message);
  else stepRole(state, message);
}

function stepRole(state: RaftState, message: Message): void {
  if (state.role === "leader") stepLeader(state, message);
  else if (state.role === "follower") stepFollower(state, message);
  else stepCandidate(state, message);
}

function stepProposal(
  state: RaftState,
  { entries, from }: Message & { kind: "propose" },
): StepRejection | undefined {
  // A leader that checks proposals before it accepts them must not get any past that check.
  if (!state.options.proposalForwarding) return { kind: "dropped", reason: "not-leader" };
  const outcome = propose(state, entries, from);
  return outcome.kind === "dropped" ? { kind: "dropped", reason: outcome.reason } : undefined;
}

function isResponse(message: Message): boolean {
  switch (message.kind) {
    case "append-response":
    case "vote-response":
    case "pre-vote-response":
    case "heartbeat-response":
    case "read-index-response":
      return true;
    default:
      return false;
  }
}
