export const en = {
  title: "Missing resources",
  complete: "The archive has every resource that the page references or has requested so far.",
  noneRequested: "The archive has every resource that the page has requested so far.",
  missing: "The page references or has requested these resources, and the archive has no working capture of them:",
  substituted: "These resources are shown from other captures:",
  unchecked: "Some references of the page could not be checked.",
  check: "Check this capture in the archive",
  back: "Back to the page",
  noSite: "This address does not say which archived site it belongs to.",
  toArchive: "Open the archive",
  document: "PDF file",
  openDocument: "Open it in a new tab",
};
