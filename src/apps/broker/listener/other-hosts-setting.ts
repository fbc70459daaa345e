// The values of `other_hosts`. Every agent loads them, so this module imports none of the broker's code.

/** `public`: not those of private networks. */
export const OTHER_HOSTS = ["public", "all", "none"] as const;
export type OtherHosts = (typeof OTHER_HOSTS)[number];
