/** The path of the statistics of a collection. Pure. */
export const CHARTS_PATH = "/charts";

export function chartsPath(collection: string): string {
  return `${CHARTS_PATH}?collection=${collection}`;
}
