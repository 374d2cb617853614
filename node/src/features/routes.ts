/** Adds the routes of all features for users and programs, each with the services of its feature. */
import { addOperationRoutes } from "../web/operation-routes.ts";
import { addForms } from "../web/requests/forms.ts";
import { FEATURES } from "./features.ts";
import type { Routes } from "./member-routes.ts";
import { needsOfOperation, OPERATIONS } from "./operations.ts";
import { partsOf } from "./parts.ts";
import { givenTo, type NodeServices } from "./services.ts";

export const featureRoutes: Routes<NodeServices> = async (app, node) => {
  const [apis, forms] = await Promise.all([
    Promise.all(partsOf("apis").map(async ({ part, feature }) => ({ routes: await part(), feature }))),
    Promise.all(FEATURES.map(async (feature) => ({ all: (await feature.pages?.()) ?? [], feature }))),
  ]);
  addOperationRoutes<never>(app, OPERATIONS, (name) => needsOfOperation(name, node));
  for (const { routes, feature } of apis) await app.register(routes, givenTo(feature, node));
  await app.register(async (pages) => {
    addForms(pages, node.logins);
    for (const { all, feature } of forms) {
      for (const routes of all) await pages.register(routes, givenTo(feature, node));
    }
  });
};
