/** Converts a crawl's limits and request rate from plain numbers to the fields of a Kubernetes Crawl object. Pure. */
import { durationText } from "@archivestream/node/contract";
import { durationOf, quantityOf, unlessEmpty } from "./export/values.ts";

type Numbers<Name extends string> = { readonly [N in Name]?: number | undefined };

interface Amounts extends Numbers<"delayMs" | "perHost"> {
  readonly limits?: Numbers<"pages" | "bytes" | "seconds"> | undefined;
  readonly hostLimits?: Numbers<"pages" | "bytes"> | undefined;
}

export function amountsOf({ limits = {}, hostLimits = {}, delayMs, perHost }: Amounts) {
  return {
    limits: unlessEmpty({ pages: limits.pages, bytes: quantityOf(limits.bytes), duration: durationOf(limits.seconds) }),
    hostLimits: unlessEmpty({ pages: hostLimits.pages, bytes: quantityOf(hostLimits.bytes) }),
    politeness: unlessEmpty({ delay: delayMs === undefined ? undefined : durationText(delayMs), perHost }),
  };
}
