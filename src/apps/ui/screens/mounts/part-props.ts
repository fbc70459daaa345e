/** For the screen of a role, key or certificate. */
export interface PartProps {
  mount: string;
  name: string;
}

/** For the first screen of a mount. */
export interface MountPageProps {
  mount: string;
  /** URL of the mount below /ui/. */
  base: string;
}
