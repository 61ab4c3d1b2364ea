/** `translations.ts` generates this module. */
declare module 'virtual:catalogues' {
  /** All languages, each with the function that loads its catalogue. English and German need none. */
  const loaders: Record<string, (() => Promise<import('../../utilities/translation.svelte').Catalogue>) | null>;
  export default loaders;
}
