/** Declares the command that checks which sites are archived. */
import { DATA, type Declarations } from "./declaration.ts";

export const COVERAGE_COMMANDS = {
  coverage: {
    description:
      "Prints which archives hold the sites of a list. `FILE` is text, CSV or exported bookmarks; `-` is standard input. The sites are sent to the peers that are asked.",
    operands: ["FILE"],
    options: {
      ...DATA,
      "--ask WHOM": "`trusted` peers (default), `all` known peers, or only this archive: `local`.",
      "--archive PEER...": "Also ask this Memento or CDX archive, at its own pace. `all`: each that is switched on.",
      "--since DATE": "Sites with only earlier captures are `old`, and count as gaps.",
      "--show STATE":
        "`all` (default), `held`, `old`, `missing`, `unknown`, `gaps` (old and missing), or `not-held` (gaps and unknown).",
      "--csv": "Print CSV.",
      "--json": "Print JSON.",
      "--seeds": "Print only the addresses, as a list of seeds. `--show` then defaults to `gaps`.",
    },
  },
} as const satisfies Declarations;
