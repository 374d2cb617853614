/** The decisions of all features. */

import type { FastifyRequest } from "fastify";
import type { DecisionSource } from "./operate/decisions/decision.ts";
import { type DecisionList, gatherDecisions, queryOf } from "./operate/decisions/decision-list.ts";
import { partsOf } from "./parts.ts";
import { givenTo, type NodeServices } from "./services.ts";

export async function readDecisions(node: NodeServices, request?: FastifyRequest): Promise<DecisionList> {
  const sources: Record<string, DecisionSource<NodeServices>> = {};
  for (const { name, part, feature } of partsOf("decisions")) {
    const source = await part();
    sources[name] = (all, query) => source(givenTo(feature, all), query);
  }
  return gatherDecisions(sources, node, queryOf(request));
}
