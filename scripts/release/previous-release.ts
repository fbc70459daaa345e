/** The commit of the previous release: the baseline of every upgrade, compatibility and speed check. */
export const RELEASED = "eb205ed";
