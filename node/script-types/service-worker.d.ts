/** The `webworker` library describes the globals of a dedicated worker. These are those of `site-worker.js`. */

declare const clients: Clients;
declare const skipWaiting: ServiceWorkerGlobalScope["skipWaiting"];
declare function addEventListener<Type extends keyof ServiceWorkerGlobalScopeEventMap>(
  type: Type,
  listener: (event: ServiceWorkerGlobalScopeEventMap[Type]) => unknown,
): void;

interface WorkerGlobalScope {
  readonly cookieStore?: CookieStore;
  /** By language. The server puts them before the script. */
  readonly texts: Readonly<Record<string, WorkerTexts>>;
  /** Set on the replay host. */
  readonly shared?: { readonly resumePage: string; readonly archive: string };
}
/** For `in-site-databases.js`; as in `dom.d.ts`. */
// biome-ignore lint/suspicious/noExplicitAny: the APIs are patched by name, so their signatures are unknown
type Patched = any;
type PatchedMethod = (this: Patched, ...args: Patched[]) => Patched;
type WorkerTexts = import("../src/web/ui/texts/texts.generated.ts").Texts["sites"];
