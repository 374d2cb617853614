/** Declares a download once. A route streams it with `openDownload`, and a command reads it part by part. */

import Type, { type Static, type TObject } from "typebox";
import type { Call, Operation } from "../operations/operation.ts";
import { operation } from "./declare.ts";
import type { FeatureOptions } from "./options.ts";

/** A download outlives the operation that opens it. */
const DOWNLOAD_MS = 6 * 3_600_000;

export const ReportId = Type.String({ maxLength: 64, description: "Id of the open report" });

export interface Download {
  readonly fileName: string;
  readonly parts: AsyncGenerator<string, void>;
}

export type DownloadOperation<Input extends TObject, Style> = Omit<
  Operation<FeatureOptions, Input, string>,
  "http" | "version" | "preview" | "removes" | "audit" | "run"
> & {
  readonly audit: "read-only";
  readonly run: (needs: FeatureOptions, input: unknown, call: Call) => Promise<string>;
  /** The signal of `call` lasts as long as the download. @param style - what a route takes from the request's headers */
  readonly open: (needs: FeatureOptions, input: Static<Input>, call: Call, style?: Style) => Promise<Download>;
};

export function download<Input extends TObject, Style = never>(
  declared: Omit<DownloadOperation<Input, Style>, "output" | "audit" | "run">,
): DownloadOperation<Input, Style> {
  return {
    ...declared,
    output: ReportId,
    audit: "read-only",
    run: async (needs, input, call) => {
      const signal = AbortSignal.timeout(DOWNLOAD_MS);
      const { parts } = await declared.open(needs, input as Static<Input>, { ...call, signal });
      return needs.readers.open(call.caller, parts);
    },
  };
}

export const readReport = operation.readOnly({
  summary: "The next part of a report, export or list of seeds that the caller has opened",
  input: Type.Object({ id: ReportId }),
  output: Type.Union([Type.String(), Type.Null()], { description: "It may be empty; `null` after the last part" }),
  role: "reader",
  in: "any-collection",
  run: ({ readers }, { id }, { caller }) => readers.read(caller, id),
});
