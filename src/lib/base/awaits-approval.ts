// The warning on a request that a control group holds. Clients tell it from other wrapped responses by this.
export const AWAITS_APPROVAL =
  "The request has not run: a control group must approve it first. Then unwrap this token.";
