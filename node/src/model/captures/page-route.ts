/**
 * Fragments such as `#/ferns` and `#!ferns` select the views of an application. Unlike other fragments, they name pages
 * of their own. Pure.
 */

/** `#/` and `#!` alone are the view that the application starts with. A second `#` is a place in the view. */
const ROUTE = /^[^#]*(#(?:!\/?|\/)[^#/][^#]*)/;

/** The fragment of a URL if it is a route, or else an empty string. */
export const routeOf = (url: string): string => ROUTE.exec(url)?.[1] ?? "";

/** The URL that is requested for a page. */
export const withoutRoute = (url: string): string => url.split("#", 1)[0] ?? url;
