// Encodes proposals for the way from a request thread to the consensus thread: all of one turn in one buffer,
// which is transferred. The consensus thread reads conditions and keys, and appends the payload unchanged.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import type { Check, Proposal } from "./consensus.ts";
import { PART_HEADER_BYTES, writePayload } from "./entry-payload.ts";

export interface ReceivedProposal {
  /** Identifies the call on the requesting thread. */
  call: number;
  epoch: number;
  /** The only term in which it may be appended; 0: any. */
  term: number;
  checks: Check[];
  /** An encoded entry payload without log time; shares memory with the received buffer. */
  payload: Uint8Array;
}

export class ProposalBatch {
  readonly #out = new ByteWriter(4096);
  /** End of the last accepted proposal: the bytes of a rejected one after it are overwritten. */
  #end = 0;

  get isEmpty(): boolean {
    return this.#end === 0;
  }

  /** @returns the size for the caller's limit, which must not depend on whether the request was forwarded */
  add(call: number, proposal: Proposal, maxPayloadBytes: number): number {
    const out = this.#out;
    out.cutTo(this.#end);
    out
      .u32(call)
      .u32(proposal.epoch)
      .u64(proposal.term ?? 0)
      .u32(proposal.checks.length);
    for (const check of proposal.checks) out.text16(check.key).u64(check.version);
    const lengthAt = out.length;
    writePayload(out.u32(0), proposal);
    const payloadBytes = out.length - lengthAt - 4;
    out.setU32(lengthAt, payloadBytes);
    const counted = payloadBytes - (proposal.receipt ? PART_HEADER_BYTES + proposal.receipt.length : 0);
    if (counted <= maxPayloadBytes) this.#end = out.length;
    return counted;
  }

  /** The buffer to transfer; the batch is empty afterwards. */
  take(): Uint8Array {
    this.#out.cutTo(this.#end);
    this.#end = 0;
    // Trimmed to its content, since cached entries keep the whole buffer alive.
    return this.#out.take();
  }
}

export function readProposals(bytes: Uint8Array): ReceivedProposal[] {
  const input = new ByteReader(bytes);
  const proposals: ReceivedProposal[] = [];
  while (input.remaining > 0) {
    const call = input.u32();
    const epoch = input.u32();
    const term = input.u64();
    const checks: Check[] = [];
    for (let left = input.u32(); left > 0; left--) checks.push({ key: input.text16(), version: input.u64() });
    proposals.push({ call, epoch, term, checks, payload: input.raw(input.u32()) });
  }
  return proposals;
}
