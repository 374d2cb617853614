export const en = {
  title: (url: string, day: string) => `${url} on ${day}`,
  frame: "Archived page",
  address: "Address",
  go: "Go",
  captures: "Captures of this page",
  previous: "Previous capture",
  next: "Next capture",
  allCaptures: "All captures",
  incomplete: "An archive did not answer: parts may be missing",
  withoutQuery: "Captured without the query",
  heldBy: "Held by",
  limited: "Limited view",
  limits:
    "This page is shown with rewritten URLs. What it stores is lost when you leave it, and PDF files and some web applications may not work.",
  download: "Download",
  downloadHint: "The original response",
  withoutScripts: "Show this site without scripts",
};
