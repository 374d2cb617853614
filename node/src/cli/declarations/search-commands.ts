/** Declares the command that searches the text of archived pages. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const SEARCH_COMMANDS = {
  search: {
    description:
      "Searches the text of the pages in a running archive and its peers. `QUERY` is written as in the browser, for example `'fern year:2015'`.",
    operands: ["QUERY"],
    options: {
      ...DATA,
      "--sort ORDER": "`relevance` (default), `newest` or `oldest`.",
      "--collection NAME...": "Search only this collection.",
      "--from DATE": "Only captures from this time on.",
      "--to DATE": "Only captures up to this time, inclusive.",
      "--limit N": "Number of hits, at most 100. Default: 20.",
      "--offset N": "Hits to skip. The thousandth hit is the last.",
      "--local": "Do not ask peers.",
      ...JSON_OUTPUT,
    },
  },
} as const satisfies Declarations;
