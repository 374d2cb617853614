/** Tells the main text of a page from its menus, by the names and attributes of elements. Pure. */

const MENU_ROLES = /^(?:navigation|banner|contentinfo|complementary|search|menu|menubar|toolbar)$/;
/** A whole class name, with a prefix that says where the menu is. Names such as `has-sidebar` are those of the page. */
const MENU_NAMES =
  /(?:^| )(?:(?:main|top|site|sub|side|left|right|global|primary|page|mobile|sphinx)[-_]?)?(?:nav(?:bar|igation|header|footer|links|box|menu)?|menu(?:bar)?|breadcrumbs?|sidebar|footer|masthead|pagination|pager)(?: |$)/i;

export function landmarkOf(attributes: Readonly<Record<string, string>>): "main" | "menu" | undefined {
  const { role, id, class: classes } = attributes;
  if (role === "main") return "main";
  const isMenu =
    (role !== undefined && MENU_ROLES.test(role)) ||
    (classes !== undefined && MENU_NAMES.test(classes)) ||
    (id !== undefined && MENU_NAMES.test(id));
  return isMenu ? "menu" : undefined;
}
