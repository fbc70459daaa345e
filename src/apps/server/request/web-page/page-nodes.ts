// The other nodes that the web page may contact. So an operator can unseal all nodes from one page, and the
// page keeps working when its own node stops.
import { utf8 } from "#lib/base/bytes.ts";

export interface PageNodesOptions {
  /** Origins at which this node itself looks for others, as its configuration names them. */
  readonly otherNodes: readonly string[];
  /**
   * Where browsers reach the members of the cluster, as each of them reports it; `undefined` while this node
   * is sealed and cannot tell who is one.
   */
  readonly members: () => readonly string[] | undefined;
  /** Of this node. */
  readonly apiAddress: string;
}

export class PageNodes {
  readonly #options: PageNodesOptions;

  constructor(options: PageNodesOptions) {
    this.#options = options;
  }

  /** Origins: browsers send the page's requests there, and other nodes' pages may ask this one. */
  get all(): readonly string[] {
    return this.#others([...this.#options.otherNodes, ...(this.#options.members() ?? [])]);
  }

  /**
   * Read by the page, which asks all `nodes` for their state and gives them unseal keys, since a new node
   * cannot be a member before it has them; tokens and passwords go to `members` alone.
   */
  get response(): Uint8Array {
    const members = this.#options.members();
    return utf8(JSON.stringify({ nodes: this.all, ...(members && { members: this.#others(members) }) }));
  }

  #others(addresses: readonly string[]): readonly string[] {
    const own = originOf(this.#options.apiAddress);
    const origins = addresses.map(originOf).filter((origin) => origin !== undefined && origin !== own);
    return [...new Set(origins)] as string[];
  }
}

function originOf(address: string): string | undefined {
  const { protocol, origin } = URL.parse(address) ?? {};
  return protocol === "https:" || protocol === "http:" ? origin : undefined;
}
