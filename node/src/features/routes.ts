/** Adds the routes of all features for users and programs, each with the services of its feature. */
import { addOperationRoutes } from "../web/operation-routes.ts";
import { addForms } from "../web/requests/forms.ts";
import type { AnyFeature } from "./feature.ts";
import { FEATURES } from "./features.ts";
import type { Routes } from "./member-routes.ts";
import { needsOfOperation, OPERATIONS } from "./operations.ts";
import { partsOf } from "./parts.ts";
import { givenTo, type NodeServices } from "./services.ts";

export const featureRoutes: Routes<NodeServices> = async (app, node) => {
  addOperationRoutes<never>(app, OPERATIONS, (name) => needsOfOperation(name, node));
  for (const { part, feature } of partsOf("apis")) await app.register(await part(), givenTo(feature, node));
  await app.register(async (pages) => {
    addForms(pages, node.logins);
    for (const feature of FEATURES as readonly AnyFeature[]) {
      for (const routes of (await feature.pages?.()) ?? []) await pages.register(routes, givenTo(feature, node));
    }
  });
};
