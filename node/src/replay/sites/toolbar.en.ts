/** Texts of the toolbar on archived sites, and of the notice in pages without one. */
export const en = {
  label: "Web archive",
  previous: "Previous capture",
  next: "Next capture",
  allCaptures: "All captures",
  change: "Next change",
  compare: "Compare",
  watch: "Watch",
  more: "More",
  heldBy: "Held by {archive}",
  otherUrl: "Captured as {url}",
  truncated: "Captured only in part",
  missing: "Missing resources",
  captureClock: "Use the clock of the capture",
  presentClock: "Use today's clock",
  cite: "Cite",
  hide: "Hide this toolbar",
};
