/** Texts of the toolbar on archived sites. */
export const en = {
  label: "Web archive",
  archived: "Archived {time}",
  otherUrl: "Captured as {url}",
  missing: "Missing resources",
  captureClock: "Use the clock of the capture",
  presentClock: "Use today's clock",
  hide: "Hide this toolbar",
};
