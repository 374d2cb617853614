/** The names, inputs and results of operations, for those who call them. */
import type { CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import type { CommandName, CommandParams, CommandResults } from "./commands.ts";

/** TODO: remove when these operations are in `features/operations.ts`. */
interface Pending {
  readonly status: {
    readonly input: object;
    readonly result: {
      readonly name: string;
      readonly nodeId: string;
      readonly phase: string;
      readonly collections: number;
      readonly files: number;
      readonly bytes: number;
      readonly peers: { readonly total: number; readonly alive: number };
      readonly problems: readonly { severity: "error" | "warning"; subject: string; message: string }[];
    };
  };
  readonly "audit-list": {
    readonly input: { readonly limit?: number; readonly after?: string };
    readonly result: {
      readonly changes: readonly { at: string; author: string; action: string; collection?: string; subject: string }[];
      readonly next?: string;
    };
  };
  readonly "crawl-list": { readonly input: object; readonly result: readonly CrawlStatus[] };
}

export type Operations = {
  readonly [N in CommandName]: { readonly input: CommandParams<N>; readonly result: CommandResults[N] };
} & Pick<Pending, keyof Pending>;

export type Name = keyof Operations;
export type Params<N extends Name> = Operations[N]["input"];
export type Result<N extends Name> = Operations[N]["result"];
export type Call = <N extends Name>(name: N, input: Params<N>) => Promise<Result<N>>;
