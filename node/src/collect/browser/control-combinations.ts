/**
 * Decides which controls are also tried after another one. A reader sorts a table, filters a list or changes the view of
 * a calendar, and then turns its pages. Other combinations are too many, and are only reported. Pure.
 */
import { isActionLabel } from "../safety/site-actions.ts";
import { type Control, nameOf } from "./control-choice.ts";
import type { PageState, PlacedControl } from "./page-states.ts";
import { partsOf, type RequestParts } from "./request-names.ts";

/** What a press has made of the page. */
export interface View {
  readonly state: PageState;
  /** It has loaded data, or its markup says that it selects one of several views. */
  readonly isOther: boolean;
  /** Those that the pagers have there, by their keys. `null`: it is missing or disabled. */
  readonly labels: Readonly<Record<string, unknown>>;
}

/** A control that has loaded data at each press, with the state in which it was found. */
type Pager = PlacedControl & { readonly state: PageState };

interface DataRequest extends RequestParts {
  /** The choice that has sent it. */
  readonly control: Control | undefined;
}

const MAX = { views: 1_000, pagers: 8, choices: 100, requests: 200 };

export class ControlCombinations<T extends Pager> {
  readonly #views = new Map<PageState, View>();
  readonly #pagers = new Map<PlacedControl["control"], T>();
  /** The first of each set of controls that exclude each other. */
  readonly #choices = new Map<string, Control>();
  readonly #requests: DataRequest[] = [];

  pagerKeys(frameId: string): readonly string[] {
    return [...this.#pagers.values()].flatMap((pager) => (pager.frameId === frameId ? pager.control.key : []));
  }

  addPager(pager: T): void {
    if (this.#pagers.size < MAX.pagers) this.#pagers.set(pager.control, pager);
  }

  /** @param control - it has loaded data or submitted a filter, and turns no pages */
  addChoice(control: Control): void {
    const set = setOf(control);
    if (this.#choices.size < MAX.choices && !this.#choices.has(set)) this.#choices.set(set, control);
  }

  /** @param names - of requests for data. @param control - the choice that has sent them */
  addRequests(names: readonly string[], control?: Control): void {
    for (const name of names.slice(0, MAX.requests - this.#requests.length)) {
      this.#requests.push({ ...partsOf(name), control });
    }
  }

  /** Names two choices that a reader may combine: a filter or an order and any other, or two that vary one request. */
  untried(): string | undefined {
    const choices = [...this.#choices.values()];
    const filter = choices.find(({ role, label, names }) => role === "option" || FILTER.test(`${label} ${names}`));
    const other = choices.find((one) => one !== filter);
    const pair =
      filter && other ? [filter, other] : (varyingOneRequest(this.#requests) ?? postingToOnePath(this.#requests));
    return pair?.map(nameOf).join(" with ");
  }

  addView(view: View): void {
    const isOther = view.isOther || this.#views.get(view.state)?.isOther === true;
    if (this.#views.size < MAX.views) this.#views.set(view.state, { ...view, isOther });
  }

  /** Each pager in each view, first those that a reader reaches with the fewest different presses. */
  all(): readonly T[] {
    const pagers = [...this.#pagers.values()];
    return [...this.#views.values()]
      .filter(({ state }) => !state.path.some((pressed) => pagers.some((pager) => turnsPagesToo(pressed, pager))))
      .sort((a, b) => repeatsIn(a.state) - repeatsIn(b.state) || a.state.path.length - b.state.path.length)
      .flatMap((view) => pagers.flatMap((pager) => (differsIn(view, pager) ? { ...pager, state: view.state } : [])));
  }
}

const FILTER = /sort|filt(?:er|r)|facet/i;

/** Two controls that each change another part of the same request, such as its region and its year. */
function varyingOneRequest(requests: readonly DataRequest[]): readonly Control[] | undefined {
  for (const base of requests) {
    const changes = requests.flatMap(({ control, ...request }) => {
      const parts = control && changedParts(base, request);
      return control && parts?.size ? { control, parts } : [];
    });
    const [first] = changes.sort((a, b) => a.parts.size - b.parts.size);
    if (first === undefined) continue;
    const other = changes.find(
      ({ control, parts }) => control !== first.control && areIndependent(first.parts, parts, base),
    );
    if (other !== undefined) return [first.control, other.control];
  }
  return undefined;
}

/** Two controls whose bodies cannot be compared, so that they may be independent. */
function postingToOnePath(requests: readonly DataRequest[]): readonly Control[] | undefined {
  const senders = new Map<string, Control>();
  for (const { path, isOpaque, control } of requests) {
    if (!isOpaque || control === undefined) continue;
    const first = senders.get(path.join("/")) ?? control;
    if (first !== control) return [first, control];
    senders.set(path.join("/"), control);
  }
  return undefined;
}

/** @returns the fields that differ, or the one segment of the path; `undefined`: it asks for something else */
function changedParts(base: RequestParts, { path, fields }: RequestParts): ReadonlySet<string> | undefined {
  if (path.length !== base.path.length || path[0] !== base.path[0]) return undefined;
  const parts = new Set(path.flatMap((segment, at) => (segment === base.path[at] ? [] : `/${at}`)));
  const isElsewhere = parts.size > 0;
  for (const [key, value] of fields) if (value !== base.fields.get(key)) parts.add(key);
  for (const key of base.fields.keys()) if (!fields.has(key)) parts.add(key);
  return isElsewhere && parts.size > 1 ? undefined : parts;
}

/**
 * Each changes a part that the other leaves alone. Both may change a counter, or the name of the pressed control. But
 * such a field may also name an operation, so the fields that they add then say nothing.
 */
function areIndependent(one: ReadonlySet<string>, other: ReadonlySet<string>, base: RequestParts): boolean {
  const hasOwn = (a: ReadonlySet<string>, b: ReadonlySet<string>) =>
    [...a].some((key) => !b.has(key) && base.fields.has(key));
  return [...one].every((key) => !other.has(key)) || (hasOwn(one, other) && hasOwn(other, one));
}

/** Options of one list exclude each other, and so do similar tabs and radio buttons. Check boxes do not. */
function setOf({ key, kind, names, list }: Control): string {
  if (list !== undefined) return list;
  return /\bcheckbox\b/.test(names) ? key : kind;
}

/** Such as a second press on the heading of a column, which reverses the order. */
const repeatsIn = ({ path }: PageState): number => path.length - new Set(path.map(({ control }) => control.key)).size;

/** The pager itself, or a page number beside it. */
const turnsPagesToo = ({ control }: PlacedControl, pager: Pager): boolean =>
  control.key === pager.control.key || (control.kind === pager.control.kind && /\d/.test(control.label));

function differsIn({ state, isOther, labels }: View, pager: Pager): boolean {
  // One that was found later is assumed to be there.
  const { [pager.control.key]: label = pager.control.label } = labels;
  const isUsable = typeof label === "string" && (label === pager.control.label || !isActionLabel(label));
  const isInFrame = state.path.at(-1)?.frameId === pager.frameId;
  return isUsable && isInFrame && state.follows(pager.state) && (isOther || label !== pager.control.label);
}
