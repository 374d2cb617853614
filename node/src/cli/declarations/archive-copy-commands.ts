/** Declares the commands that copy pages and sites from archives that speak Memento or CDX. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const ARCHIVE_COPY_COMMANDS = {
  "copy start": {
    description:
      "Copies a page with its resources, or a site, from a Memento or CDX archive into a collection. The captures keep their dates. It waits for the end; after Ctrl-C the node goes on. The exit code is 1 if the copy failed, was cancelled or found nothing.",
    operands: ["URL"],
    options: {
      ...DATA,
      "--archive PEER": { required: "Id, name or address of the other archive." },
      "--collection NAME": { required: "The collection that receives the captures." },
      "--site": "Copy all pages below the address.",
      "--all-versions": "Copy every capture of a page in the period, not only the latest.",
      "--from DATE": "Leave out pages that were captured earlier.",
      "--to DATE": "Leave out pages that were captured later.",
      "--max-captures N": "Up to 100,000, including resources. Default: `10000`.",
      "--max-size SIZE": "Up to `100Gi`. Default: `1Gi`.",
      "--detach": "Print the id of the copy, and do not wait.",
      ...JSON_OUTPUT,
    },
  },
  "copy list": {
    description: "Lists the copies from other archives, newest first.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "copy show": {
    description: "Prints the progress of a copy, and the addresses that it could not copy.",
    operands: ["ID"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "copy cancel": {
    description: "Ends a copy. The captures that have arrived are kept.",
    operands: ["ID"],
    options: { ...DATA, ...JSON_OUTPUT },
  },
} as const satisfies Declarations;
