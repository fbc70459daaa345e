/** Whether a later attempt may succeed: after an outage, a failover, replication lag or a rate limit. */
export function isTemporary(status: number): boolean {
  return status >= 500 || status === 409 || status === 412 || status === 429;
}
