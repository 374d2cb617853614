/** Says in one line what a crawled page lacks, for pages, tables and the command line. Pure. */

interface Omitted {
  readonly documents: number;
  readonly links: number;
  readonly example: string;
  readonly detail?: string | undefined;
}

/** @param url - of the page that has the omission */
export function omissionDetail({ documents, links, example, detail }: Omitted, url: string): string {
  const others = documents > 1 ? ` and ${documents - 1} more` : "";
  const parts = [example !== url && `${example}${others}`, links > 0 && `${links} links not followed`, detail];
  return parts.filter(Boolean).join("; ");
}
