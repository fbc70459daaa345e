// Line icons on a 24-unit grid.
const LINES = {
  add: "M12 5v14M5 12h14",
  back: "M15 6l-6 6 6 6",
  certificate: "M4 4h16v11H4zM8 8h8M8 11h4M14 15v6l2-1 2 1v-6",
  check: "M5 13l4 4L19 7",
  close: "M6 6l12 12M18 6L6 18",
  copy: "M9 9h10v11H9zM5 15V4h10",
  cluster: "M12 3v6M5 21v-4h14v4M12 9a3 3 0 1 0 .01 0M12 15v2",
  dice: "M4 4h16v16H4zM8.5 7.5a1 1 0 1 0 .01 0M12 11a1 1 0 1 0 .01 0M15.5 14.5a1 1 0 1 0 .01 0",
  database: "M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0",
  eye: "M2 12s4-7 10-7 10 7 10 7-4 7-10 7S2 12 2 12zM12 9a3 3 0 1 0 .01 0",
  folder: "M3 6h6l2 2h10v11H3z",
  home: "M4 11l8-7 8 7v9H4zM10 20v-6h4v6",
  key: "M8 12a4 4 0 1 0 .01 0M11 13l9-9M15.5 8.5l3 3",
  people: "M9 11a4 4 0 1 0-.01 0M2 20c0-4 3-6 7-6s7 2 7 6M17 5a3 3 0 0 1 0 6M18 14c3 .5 4 3 4 6",
  policy: "M12 3l8 3v6c0 5-4 8-8 9-4-1-8-4-8-9V6z",
  search: "M11 4a7 7 0 1 0 .01 0M16 16l5 5",
  secret: "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
  star: "M12 3l2.7 5.9 6.3.7-4.7 4.3 1.3 6.3L12 17l-5.6 3.2 1.3-6.3L3 9.6l6.3-.7z",
  tools: "M14 6a4 4 0 0 1 5 5l-9 9-4-4 9-9M5 5l4 4",
  down: "M7 10l5 5 5-5",
  more: "M5 11a1 1 0 1 0 .01 0M12 11a1 1 0 1 0 .01 0M19 11a1 1 0 1 0 .01 0",
  upload: "M12 16V4M7 9l5-5 5 5M4 20h16",
  download: "M12 4v12M7 11l5 5 5-5M4 20h16",
  trash: "M5 7h14M9 7V4h6v3M7 7l1 13h8l1-13",
  user: "M12 12a4 4 0 1 0-.01 0M4 21c0-4 3-6 8-6s8 2 8 6",
} as const;

export type IconName = keyof typeof LINES;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={LINES[name]} />
    </svg>
  );
}
