/** Parses the captures of a URL from the output of the CDX service. */

export interface CdxView {
  cdx(params: URLSearchParams, signal: AbortSignal): Promise<{ readonly lines: AsyncIterable<string> }>;
}

/** A capture in a list. */
export interface ListedCapture {
  readonly urlkey?: string;
  readonly url: string;
  readonly timestamp: string;
  readonly status?: string;
  /** Set if the request was not a GET. */
  readonly method?: string;
  readonly mime?: string;
  readonly digest?: string;
  /** Name of the peer that has it; absent if this archive has it. */
  readonly holder?: string | undefined;
}

export interface CaptureQuery {
  readonly url: string;
  /** `exact` unless the URL ends with `*`. */
  readonly matchType?: "exact";
  readonly fields: string;
  /** `field:text`: only captures with that text in the field. */
  readonly filter?: string;
  readonly from?: string;
  readonly to?: string;
  readonly sort?: "reverse";
  readonly limit?: string;
  readonly collapseTime?: string;
}

/** Yields batches as they are read. Ending the iteration stops the lookup. */
export async function* capturesOf(
  view: CdxView,
  query: CaptureQuery,
  signal: AbortSignal,
): AsyncGenerator<readonly ListedCapture[], void> {
  const params = new URLSearchParams({ ...query, output: "json" });
  const { lines } = await view.cdx(params, signal);
  for await (const part of lines) {
    const whole = part.split("\n").filter((line) => line !== "");
    yield whole.map((line) => JSON.parse(line) as ListedCapture);
  }
}

export async function allCaptures(...query: Parameters<typeof capturesOf>): Promise<readonly ListedCapture[]> {
  const all: ListedCapture[] = [];
  for await (const part of capturesOf(...query)) all.push(...part);
  return all;
}
