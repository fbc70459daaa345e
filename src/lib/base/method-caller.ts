// Typed calls to methods on another thread, independent of the transport.

export type ArgumentsOf<M, K extends keyof M> = M[K] extends () => unknown
  ? []
  : M[K] extends (argument: infer A) => unknown
    ? [argument: A]
    : never;
export type ResponseOf<M, K extends keyof M> = M[K] extends (argument: never) => infer R ? Awaited<R> : never;

export interface MethodCaller<Methods> {
  /** @throws VaultError as the method threw it */
  call<K extends keyof Methods & string>(
    method: K,
    ...args: ArgumentsOf<Methods, K>
  ): Promise<ResponseOf<Methods, K>>;
}
