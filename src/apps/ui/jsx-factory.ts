// The JSX factory, which the build injects into every module (scripts/build/build-ui.ts).
export { Fragment, h } from "preact";
